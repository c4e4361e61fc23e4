using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>Reports the removals of which only an import's source has the objects; see ADR 0160. Stateless.</summary>
internal static class MissedKeys
{
    private const string Advice = "once the import has ended, 'ambryctl import start --restore' copies absent keys";

    /// <summary>Returns a failure for each missed removal that the plan selects.</summary>
    public static async Task<List<RestoredKey>> ListAsync(
        ShardedMetadataStore metadata, RestorePlan plan, CancellationToken token)
    {
        List<RestoredKey> failed = [];
        var all = await MissedRemovals.ListAsync(metadata, plan.Source, plan.At ?? plan.Since, token);
        foreach (MissedRemoval one in all.Where(one => plan.Id is null && (plan.At is not null || !one.IsReplaced)))
        {
            if (one.Count > 1 || (await metadata.FindObjectAsync(plan.Source.Bucket, one.Name, token)).Version
                is not { IsImported: true, IsDeleteMarker: false })
            {
                string what = one.Count > 1 ? $"up to {one.Count} objects in this folder were" : "it was";
                failed.Add(new(one.Name, RestoreOutcome.Failed, Problem:
                    $"{what} removed while only the import's source could have a copy; {Advice}"));
            }
        }

        return failed;
    }

    /// <summary>Every later removal in the range has a row.</summary>
    public static async Task<DateTimeOffset> FindHorizonAsync(
        ShardedMetadataStore metadata, TrashRange range, CancellationToken token) =>
        (await MissedRemovals.ListAsync(metadata, range, since: null, token)).Select(one => one.At)
            .Append(await metadata.Trash.FindHorizonAsync(range.Bucket, token)).Max();
}
