using Ambry.Admin.Api;

namespace Ambry.Admin.Status;

/// <summary>Finds the inventories whose last report failed, at whichever gateway. Stateless.</summary>
internal static class InventoryRules
{
    private const int FindingsMax = 20;

    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token)
    {
        if (view.Node.Inventories is not { } worker)
        {
            return [];
        }

        List<StatusFinding> findings = [];
        foreach (var bucket in await worker.Metadata.ListBucketsAsync(token))
        {
            // Nothing tries a disabled inventory again, so its failure would stay for good.
            findings.AddRange(
                from one in await worker.ListAsync(bucket, token)
                where one is { Inventory.IsEnabled: true, State.Failure: not null }
                select Findings.Attention(
                    "inventory",
                    $"The inventory {one.Inventory.Id} of {bucket.Name} has failed: {one.State.Failure!.Message}",
                    "Remove the cause, and run `ambryctl inventory run`. It also tries again within an hour.",
                    "findings.md#requests-and-background-work"));
        }

        return [.. findings.Take(FindingsMax)];
    }
}
