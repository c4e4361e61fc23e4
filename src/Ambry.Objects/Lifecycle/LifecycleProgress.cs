using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Metadata;

namespace Ambry.Objects.Lifecycle;

/// <summary>
/// The position of a bucket's latest lifecycle pass, and the report of removed items. Stored as a system setting; see
/// docs/formats.md, "Lifecycle progress". Immutable.
/// </summary>
/// <param name="Rules">The digest of the document that the pass applies.</param>
/// <param name="FinishedAt">Null while the pass is under way.</param>
/// <param name="Worker">The process that holds the lease.</param>
/// <param name="Removed">Oldest first.</param>
public sealed record LifecycleProgress(
    string Rules,
    DateTimeOffset StartedAt,
    DateTimeOffset? FinishedAt,
    ReadOnlyMemory<byte> FinishedKey,
    long Scanned,
    Guid Worker,
    DateTimeOffset LeaseEnd,
    IReadOnlyList<RemovedItems> Removed)
{
    internal const string Prefix = "lifecycle/";

    /// <summary>The setting is rewritten every few seconds during a pass.</summary>
    private const int RowsMax = 1000;

    /// <summary>No item is expected to be due before this time. Null if an earlier release took part.</summary>
    public DateTimeOffset? FirstDueAt { get; init; }

    public static string NameOf(BucketRecord bucket) => $"{Prefix}{bucket.Id.Value}";

    /// <summary>Null if the setting is absent or unreadable. A new pass then starts, which is always safe.</summary>
    public static LifecycleProgress? Read(Setting? setting) =>
        WorkJson.TryRead(setting?.Value, LifecycleJson.Default.LifecycleProgress);

    internal LifecycleProgress WithDue(DateTimeOffset at) => at < FirstDueAt ? this with { FirstDueAt = at } : this;

    internal LifecycleProgress With(List<DueItem> removed)
    {
        if (removed.Count == 0)
        {
            return this;
        }

        var ofPass = RemovedItems.Add(Removed.Where(row => row.Pass == StartedAt), StartedAt, removed);
        var earlier = Removed.Where(row => row.Pass != StartedAt);
        return this with { Removed = [.. earlier.Concat(ofPass).TakeLast(RowsMax)] };
    }
}

/// <summary>The items of one kind that one rule removes in one pass.</summary>
/// <param name="Pass">When the pass started.</param>
public sealed record RemovedItems(DateTimeOffset Pass, string Rule, string Kind, long Count, long Bytes)
{
    public static List<RemovedItems> Add(IEnumerable<RemovedItems> rows, DateTimeOffset pass, List<DueItem> items) =>
    [
        .. rows.Concat(items.Select(item => new RemovedItems(pass, item.RuleId, item.Kind, 1, item.SizeBytes)))
            .GroupBy(row => (row.Pass, row.Rule, row.Kind))
            .Select(
                same => same.First() with { Count = same.Sum(row => row.Count), Bytes = same.Sum(row => row.Bytes) }),
    ];
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LifecycleProgress))]
internal sealed partial class LifecycleJson : JsonSerializerContext;
