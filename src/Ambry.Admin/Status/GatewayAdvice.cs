namespace Ambry.Admin.Status;

/// <summary>The notes of the status that only a gateway itself knows. They change no verdict. Stateless.</summary>
internal static class GatewayAdvice
{
    public static IEnumerable<string> Find(INodeComponents node)
    {
        foreach (var (bucket, caller, action) in node.S3?.Withheld.Refusals ?? [])
        {
            yield return $"A listing with metadata of {bucket} was refused within the last day, because {caller} lacks "
                + $"{action}. `mc mirror --preserve` then copies nothing. Grant it, or enable undo or versioning.";
        }

        foreach (var defect in (node.Scanners?.Defects ?? []).Where(one => one.IsAdvice))
        {
            yield return $"The scanner {defect.Scanner} may be broken: {defect.Text}.";
        }
    }
}
