using Ambry.Admin.Api;
using Ambry.Feed;

namespace Ambry.Admin.Status;

/// <summary>The findings about the items of targets, which hold for the whole store. Stateless.</summary>
internal static class TargetRules
{
    /// <summary>Returns none without the metadata store, which has its own findings.</summary>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token)
    {
        try
        {
            return view.Node.Targets is { Feed.IsOn: true } host
                ? [.. (await FeedSurvey.TakeAsync(host.Services, token)).Readers.SelectMany(Check)]
                : [];
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static IEnumerable<StatusFinding> Check(ReaderSurvey target)
    {
        if (target.Retrying + target.SetAside > 0)
        {
            yield return Findings.Attention(
                "targetItems",
                $"The target {target.Name} has failed items: {target.Retrying} retrying, {target.SetAside} set aside",
                $"`ambryctl target items {target.Name}` names them. Remove the cause and retry them, or skip them.",
                "failed-items.md");
        }
    }
}
