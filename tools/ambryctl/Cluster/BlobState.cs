using System.Globalization;
using Ambry.ClusterMap.Status;

namespace Ambry.Control.Cluster;

/// <summary>A blob's state according to the records of one replica. Immutable.</summary>
/// <param name="ExpiresMs">Unix time; <see cref="Never"/> for never.</param>
/// <param name="IsDamaged">Whether its content was read and found corrupt.</param>
internal readonly record struct BlobState(
    bool IsLive, int Size, uint Crc, long ExpiresMs, ushort LifeVersion, bool IsDamaged)
{
    public const long Never = long.MaxValue;

    /// <summary>Applies the blob's next record, in LSN order.</summary>
    public BlobState With(RecordLine line)
    {
        long expires = line.Expires?.ToUnixTimeMilliseconds() ?? Never;
        return line.Kind switch
        {
            RecordLine.Put => new BlobState(
                true,
                line.Size,
                line.Crc,
                expires,
                line.LifeVersion,
                line.Content is not (null or RecordLine.ContentOk)),
            RecordLine.Delete => this with { IsLive = false, LifeVersion = line.LifeVersion },
            RecordLine.Ttl => this with { ExpiresMs = expires, LifeVersion = line.LifeVersion },
            _ => this with { IsLive = true, ExpiresMs = expires, LifeVersion = line.LifeVersion },
        };
    }

    /// <summary>
    /// Treats deleted, expired and absent blobs alike, because each replica purges their records on its own schedule.
    /// </summary>
    public BlobState SeenAt(long nowMs) => IsLive && ExpiresMs > nowMs ? this : default;

    public override string ToString() => !IsLive
        ? "absent"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{Size} bytes, crc {Crc:x8}, life {LifeVersion}, expires {ExpiryText()}{(IsDamaged ? ", DAMAGED" : "")}");

    private string ExpiryText() =>
        ExpiresMs == Never ? "never" : Formats.Time(DateTimeOffset.FromUnixTimeMilliseconds(ExpiresMs));
}
