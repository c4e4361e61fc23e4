namespace Ambry.Metadata.Importing;

/// <summary>
/// The delete markers that lifecycle rules put over imported versions. Such a marker is no write of a client, so a
/// later import removes it. The end of its reference id identifies it. Pure.
/// </summary>
public static class ExpiryMarkers
{
    private static ReadOnlySpan<byte> Suffix => "expiry"u8;

    public static bool IsExpiryOfImported(this ObjectVersion version) =>
        version is { IsDeleteMarker: true, IsImported: false }
        && version.ReferenceId.ToByteArray(bigEndian: true).AsSpan().EndsWith(Suffix);

    /// <summary>Whether a client of this store has written the version.</summary>
    public static bool IsWrittenHere(this ObjectVersion version) =>
        !version.IsImported && !version.IsExpiryOfImported();

    internal static MarkerSeed OverImported(MarkerSeed seed)
    {
        byte[] id = seed.ReferenceId.ToByteArray(bigEndian: true);
        Suffix.CopyTo(id.AsSpan(^Suffix.Length));
        return seed with { ReferenceId = new Guid(id, bigEndian: true) };
    }
}
