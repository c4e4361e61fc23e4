using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Objects.Passes;

/// <summary>How a <see cref="WorkLease"/> is stored in its setting. Immutable.</summary>
/// <param name="Length">The pause of the work after its process dies.</param>
/// <param name="Read">Returns null for an absent or unreadable lease.</param>
/// <param name="Write">Returns the setting's value with the given lease.</param>
/// <param name="IsInline">
/// Whether the lease is a part of a pass's position. It then stays between the steps, and a new pass may replace it.
/// </param>
internal sealed record LeaseCodec(
    TimeSpan Length, Func<Setting?, LeaseRecord?> Read, Func<Setting?, LeaseRecord, byte[]> Write, bool IsInline)
{
    public static readonly LeaseCodec Separate = new(
        TimeSpan.FromSeconds(60),
        stored => WorkJson.TryRead(stored?.Value, WorkJson.Default.LeaseRecord),
        (_, lease) => JsonSerializer.SerializeToUtf8Bytes(lease, WorkJson.Default.LeaseRecord),
        IsInline: false);
}

internal sealed record LeaseRecord(Guid Owner, DateTimeOffset End);
