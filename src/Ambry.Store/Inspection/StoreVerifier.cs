using Ambry.Disks;

namespace Ambry.Store.Inspection;

/// <summary>
/// Cross-checks a store's log, manifest and index byte by byte, without changing or locking anything. A finding counts
/// as damage only if it occurs twice, because a running process may be writing a record or compacting a segment.
/// Memory: the largest record, the largest index file, and bounded lists. Stateless.
/// </summary>
public static class StoreVerifier
{
    // One pass, and further passes while there are new findings to confirm.
    private const int MaxPasses = 4;

    /// <exception cref="IOException">The disk failed.</exception>
    public static async ValueTask<VerifyReport> VerifyAsync(
        IDisk disk, StorePlace place, IProgress<VerifyProgress>? progress, CancellationToken token)
    {
        VerifyReport report = await new VerifyPass(disk, place, progress).RunAsync(token);
        VerifyFinding[] confirmed = [];
        for (int pass = 1; pass < MaxPasses && !report.IsRight; pass++)
        {
            VerifyReport next = await new VerifyPass(disk, place, progress).RunAsync(token);
            confirmed = [.. next.Damage.Intersect(report.Damage)];
            report = next;
            if (confirmed.Length == next.Damage.Count)
            {
                return next;
            }
        }

        return report.IsRight ? report : Confirmed(report, confirmed);
    }

    private static VerifyReport Confirmed(VerifyReport report, VerifyFinding[] confirmed) => report with
    {
        Damage = confirmed,
        MoreDamage = 0,
        Notes =
        [
            .. report.Notes,
            new VerifyFinding(
                VerifyFault.None,
                ".",
                null,
                null,
                $"{report.Damage.Count - confirmed.Length} findings differed each time: a process is writing here"),
        ],
    };
}
