using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Import.Drives;

/// <summary>
/// What a store knows of its <see cref="OwnDrives"/>, also after their import. Layout: docs/formats.md, "Imports".
/// Immutable.
/// </summary>
internal sealed record DriveState
{
    private const string Name = "import-drives";

    /// <summary>Null before the first run.</summary>
    public string? Origin { get; init; }

    /// <summary>MinIO's last write before the last run.</summary>
    public long Stamp { get; init; }

    /// <summary>The same for the last reading of its notification and replication rules.</summary>
    public long RulesStamp { get; init; }

    /// <summary>Whether all buckets have fallen back once, so that clients may connect.</summary>
    public bool IsSetUp { get; init; }

    /// <summary>Those that were set up, with their times of creation here.</summary>
    public Dictionary<string, DateTimeOffset> Buckets { get; init; } = [];

    /// <summary>Whether the import has changed to a running MinIO, so that none starts by itself.</summary>
    public bool IsManual { get; init; }

    /// <summary>Whether a key may be missing on the drives because this store has its only copy.</summary>
    public bool IsFreed { get; init; }

    /// <summary>The keys whose removal may have reached only some of their files.</summary>
    public Removal? Removing { get; init; }

    public static async Task<DriveState> ReadAsync(ImportServices services, CancellationToken token) =>
        Parse(await services.Metadata.Settings.FindAsync(Name, token));

    public static async Task<bool> HasFreedAsync(ImportServices services, string origin, CancellationToken token) =>
        await ReadAsync(services, token) is var state && (state.Origin ?? origin) == origin
        && (state.IsFreed || services.Sources.Own?.Marks.Has(DriveMarks.Freed) == true);

    /// <summary>The buckets that a client has deleted here, and perhaps made anew. Their receipts are gone.</summary>
    public static async Task<string[]> ListDeletedAsync(ImportServices services, CancellationToken token)
    {
        var here = (await services.Metadata.ListBucketsAsync(token))
            .ToDictionary(one => one.Name, one => one.CreatedAt);
        return [.. (await ReadAsync(services, token)).Buckets.Except(here).Select(one => one.Key)];
    }

    /// <summary>Records buckets before they leave the import, so that no run brings a deleted one back.</summary>
    public static Task RememberAsync(
        ImportServices services, IEnumerable<BucketRecord> buckets, CancellationToken token)
    {
        var added = buckets.ToDictionary(bucket => bucket.Name, bucket => bucket.CreatedAt);
        return ChangeAsync(
            services, old => old with { Buckets = added.UnionBy(old.Buckets, one => one.Key).ToDictionary() }, token);
    }

    public static async Task ChangeAsync(
        ImportServices services, Func<DriveState, DriveState> change, CancellationToken token) =>
        (await services.Metadata.Settings.UpdateAsync(
            Name, old => new ValueTask<byte[]?>(JsonSerializer.SerializeToUtf8Bytes(change(Parse(old)))), token))
        .Require();

    private static DriveState Parse(Setting? stored) =>
        stored is null ? new DriveState() : JsonSerializer.Deserialize<DriveState>(stored.Value.Span)!;

    /// <param name="Stamp">MinIO's last write before the keys were compared.</param>
    internal sealed record Removal(string Bucket, IReadOnlyList<string> Keys, long Stamp);
}
