using Ambry.Admin.Api;
using Ambry.Gateway.Scanning;
using Ambry.Objects;

namespace Ambry.Admin.Status;

/// <summary>Finds the scanners that this gateway lacks or cannot reach, and broken ones. Stateless.</summary>
internal static class ScannerRules
{
    public static IEnumerable<StatusFinding> FindBroken(Scanners? scanners) => (scanners?.Defects ?? [])
        .Where(defect => !defect.IsAdvice).Select(defect => new StatusFinding(
            defect.IsUsed ? StatusSummary.Attention : StatusSummary.Failing,
            "scannerBroken",
            $"The scanner {defect.Scanner} is broken: {defect.Text}.",
            "Check its engine, signatures and limits, then run `ambryctl scan status`.",
            "upload-checks.md#tests"));

    /// <exception cref="IOException">The metadata store does not answer.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token) =>
        view.Node.Scanners is not { } scanners ? [] :
        [
            .. await CheckAsync(view, token),
            .. (await scanners.ListOutagesAsync(token)).Select(outage => new StatusFinding(
                StatusSummary.Attention,
                "scannerUnavailable",
                Findings.Clip($"The scanner {outage.Scanner} is unavailable: {outage.Fault}."),
                "Start it, or check its address. Until then, its buckets refuse uploads or accept them unchecked.",
                "upload-checks.md#tests")),
        ];

    /// <summary>Finds the missing scanners.</summary>
    /// <exception cref="IOException">The metadata store does not answer.</exception>
    public static async Task<StatusFinding[]> CheckAsync(ProcessView view, CancellationToken token)
    {
        if (view.Node is not { Scanners: { } scanners, MetadataStore.Store: { } store })
        {
            return [];
        }

        var buckets = new BucketOperations(store, view.Time);
        List<(string Bucket, string Scanner)> missing = [];
        foreach (var bucket in await store.ListBucketsAsync(token))
        {
            if (await ScanRule.FindAsync(buckets, bucket, token) is { } rule
                && !scanners.Options.Scanners.Any(one => one.Name == rule.Scanner))
            {
                missing.Add((bucket.Name, rule.Scanner));
            }
        }

        return
        [
            .. missing.GroupBy(one => one.Scanner, one => one.Bucket).Select(names => Findings.Attention(
                "scannerMissing",
                $"This gateway lacks the scanner {names.Key}, so uploads to the {Findings.Name("bucket", names)} "
                + "are refused or pass unchecked",
                $"Start every gateway with `--scanner {names.Key}=URL`, or run `ambryctl scan disable`.",
                "site-recovery.md#a-missing-scanner")),
        ];
    }
}
