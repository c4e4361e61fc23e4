using System.Text;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Inventory;

/// <summary>Lists a bucket into a report, with the rows of one data file in memory at a time. Thread safe.</summary>
public sealed class InventoryReports
{
    /// <summary>About a millisecond of processor time, so that requests hardly wait behind a page.</summary>
    private const int PageItems = 250;

    /// <summary>Bounds a data file whose keys or ACLs are long.</summary>
    private const int FileCharactersMax = 8 * 1024 * 1024;

    private readonly IObjectStore _store;
    private readonly ObjectRules _rules;
    private readonly BucketAccessCache _access;
    private readonly InventoryDelivery _delivery;
    private readonly GatewayMetrics _metrics;

    internal InventoryReports(
        IObjectStore store,
        ObjectRules rules,
        BucketAccessCache access,
        InventoryDelivery delivery,
        GatewayMetrics metrics) =>
        (_store, _rules, _access, _delivery, _metrics) = (store, rules, access, delivery, metrics);

    public Task<List<InventoryConfiguration>> ListAsync(BucketRecord bucket, CancellationToken token) =>
        InventoryConfiguration.ListAsync(_store, bucket, token);

    /// <summary>Writes the rest of a report. A failure leaves at most files that no checksum confirms.</summary>
    /// <param name="keep">Stores a position from which a later attempt can continue.</param>
    /// <exception cref="S3Exception">The destination refuses a file.</exception>
    /// <exception cref="IOException">The bucket cannot be listed.</exception>
    public async Task<WrittenReport> WriteAsync(
        BucketRecord bucket,
        InventoryConfiguration inventory,
        ReportPosition from,
        Func<ReportPosition, Task> keep,
        CancellationToken token)
    {
        try
        {
            var source = new InventorySource(
                bucket,
                await _access.FindAsync(bucket, token),
                await _rules.Lifecycle.FindAsync(bucket, token),
                await _rules.Replication.FindStatusAsync(bucket, token));
            var files = new InventoryFiles(_delivery, bucket, inventory);
            files.Stored.AddRange(from.Files);
            long rows = await WriteDataAsync(source, inventory, files, from, keep, token);
            await RequireUnchangedAsync(bucket, inventory, token);
            var report = new WrittenReport(from.StartedAt, await files.FinishAsync(from.StartedAt, token), rows);
            _metrics.InventoryEnded("written", rows);
            return report;
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            _metrics.InventoryEnded(IsRefusal(fault) ? "refused" : "failed", rows: 0);
            throw;
        }
    }

    /// <summary>Whether the data files of a position still exist. A lifecycle rule may have removed them.</summary>
    public async Task<bool> CanContinueAsync(
        BucketRecord bucket, InventoryConfiguration inventory, ReportPosition from, CancellationToken token)
    {
        var files = new InventoryFiles(_delivery, bucket, inventory);
        foreach (var file in from.Files)
        {
            var query = new VersionListQuery(Encoding.UTF8.GetBytes(files.KeyOf(file)), default, default, null, 1);
            if ((await _store.ListVersionsAsync(inventory.Destination, query, token)).Value
                is not { Items: [{ Version.IsDeleteMarker: false }] })
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether the bucket's owner must act, and not the operator.</summary>
    public static bool IsRefusal(Exception fault) => fault is S3Exception { Error.Status: < 500 };

    /// <summary>An owner who withdraws an inventory expects that no further key reaches its destination.</summary>
    private async Task RequireUnchangedAsync(
        BucketRecord bucket, InventoryConfiguration inventory, CancellationToken token)
    {
        if ((await _store.FindBucketAsync(bucket.Ref, token)).Value is not { } present
            || present.HasSetting(BucketSettingNames.Import)
            || !(await ListAsync(present, token)).Exists(one => one.Digest == inventory.Digest))
        {
            throw new S3Exception(
                S3Errors.OperationAborted, "The inventory was changed, or an import began, during its report.");
        }
    }

    private async Task<long> WriteDataAsync(
        InventorySource source,
        InventoryConfiguration inventory,
        InventoryFiles files,
        ReportPosition from,
        Func<ReportPosition, Task> keep,
        CancellationToken token)
    {
        VersionRef? after = from.Key.IsEmpty ? null : new VersionRef(from.Version);
        var query = new VersionListQuery(Encoding.UTF8.GetBytes(inventory.Prefix), default, from.Key, after, PageItems);
        var rows = new List<object?[]>();
        long count = from.Rows, characters = 0;
        var versions = VersionWalk.RunAsync(query, async next =>
        {
            var listed = await _store.ListVersionsAsync(source.Bucket.Ref, next, token);
            return listed.Error == ObjectError.None
                ? listed.Value!
                : throw new IOException($"The bucket cannot be listed: {listed.Error}.");
        });
        await foreach (var one in versions.Where(
            one => inventory.HasAllVersions || (one.IsLatest && !one.Version!.IsDeleteMarker)))
        {
            var item = new InventoryItem(source, one.Key, one.Version!, one.IsLatest);
            rows.Add([.. files.Columns.Select(column => column.Read(item))]);
            characters += rows[^1].OfType<string>().Sum(text => text.Length);
            count++;
            if (rows.Count >= _delivery.Options.InventoryFileRowsMax || characters >= FileCharactersMax)
            {
                await RequireUnchangedAsync(source.Bucket, inventory, token);
                await files.AddAsync(rows, token);
                await keep(new(from.StartedAt, one.Key, one.Version!.Number, count, files.Stored));
                rows.Clear();
                characters = 0;
            }
        }

        await RequireUnchangedAsync(source.Bucket, inventory, token);
        if (rows.Count > 0)
        {
            await files.AddAsync(rows, token);
        }

        return count;
    }
}

/// <param name="Manifest">The key of manifest.json in the destination bucket.</param>
public sealed record WrittenReport(DateTimeOffset StartedAt, string Manifest, long Rows);

internal sealed record InventoryDelivery(InProcessS3 S3, Owners Owners, IIdSource Ids, GatewayOptions Options);
