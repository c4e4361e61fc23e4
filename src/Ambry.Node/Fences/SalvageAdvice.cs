using Ambry.Configuration;

namespace Ambry.Node.Fences;

/// <summary>The sentences with which a refused start names `ambry salvage`.</summary>
internal static class SalvageAdvice
{
    public static string For(ServerOptions options)
    {
        string folders = options.Plan.HasOwnMap
            ? "--config FILE"
            : string.Join(' ', options.Folders.Select(folder => $"--data {folder}"));
        return "If an archive was unpacked over other files, unpack it into an empty folder instead. If the files were "
            + $"copied while the store ran, run 'ambry salvage {folders}', which keeps every intact record.";
    }
}
