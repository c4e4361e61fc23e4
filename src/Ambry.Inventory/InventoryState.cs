using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Gateway.Inventory;
using Ambry.Metadata;

namespace Ambry.Inventory;

/// <summary>
/// The outcome of an inventory's latest attempts. Stored as a system setting; see docs/formats.md, "Inventory".
/// Immutable.
/// </summary>
public sealed record InventoryState
{
    internal const string Prefix = "mapping/inventory/state/";

    /// <summary>The digest of the configuration at the latest attempt that ended.</summary>
    public string? Digest { get; init; }

    /// <summary>The latest complete report.</summary>
    public WrittenReport? Report { get; init; }

    /// <summary>Null unless the latest attempt failed.</summary>
    public InventoryFailure? Failure { get; init; }

    /// <summary>Identifies an operator's request for a report, until an attempt that began after it ends.</summary>
    public Guid? Request { get; init; }

    /// <summary>Null unless an attempt runs or was interrupted.</summary>
    public UnfinishedReport? Unfinished { get; init; }

    internal static string NameOf(BucketRecord bucket, string setting) => $"{Prefix}{bucket.Id.Value}/{setting}";

    /// <param name="day">Shorter than 24 hours only on test systems.</param>
    internal bool IsDue(InventoryConfiguration inventory, DateTimeOffset now, TimeSpan day)
    {
        if (Request is not null || !inventory.IsEnabled)
        {
            return Request is not null;
        }

        // Day 0 was a Monday, and S3's weeks begin on Sunday.
        long PeriodOf(DateTimeOffset time) =>
            inventory.Frequency == "Weekly" ? ((time.UtcTicks / day.Ticks) + 1) / 7 : time.UtcTicks / day.Ticks;

        // A report of the next period comes from a gateway whose clock passed midnight a moment earlier.
        return Digest != inventory.Digest
            || (Failure is not null
                ? (now - Failure.At).Duration() >= day / 24
                : Report is null || PeriodOf(Report.StartedAt) - PeriodOf(now) is not (0 or 1));
    }
}

/// <summary>It continues only under the same configuration and request.</summary>
public sealed record UnfinishedReport(string Digest, Guid? Request, ReportPosition Position);

public sealed record InventoryFailure(DateTimeOffset At, string Message);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(InventoryState))]
internal sealed partial class InventoryJson : JsonSerializerContext;
