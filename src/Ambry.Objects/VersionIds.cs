using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// The text form of a version id: "null", or 32 base64url characters of the version number and reference id. The number
/// identifies the version, but a store restored from a backup reuses numbers. The reference id keeps a client's old id
/// from matching, and deleting, a newer version. An imported version shows its source's id, and has this form too.
/// </summary>
public static class VersionIds
{
    public const string Null = "null";

    private const int TextLength = 32;
    private const int BytesLength = sizeof(ulong) + 16;

    /// <summary>Returns null if the bucket never had versioning.</summary>
    public static string? Format(ObjectVersion version, VersioningMode mode) =>
        version.IsNull && mode == VersioningMode.Off ? null : Format(version);

    public static string Format(ObjectVersion version) => version.SourceId ?? FormatMarker(version);

    /// <summary>The form with the number, from which a listing can resume even if the version is gone.</summary>
    public static string FormatMarker(ObjectVersion version) =>
        version.IsNull ? Null : Format(version.Number, version.ReferenceId);

    /// <summary>The id of a version that is not the null version.</summary>
    public static string Format(ulong number, Guid referenceId)
    {
        Span<byte> bytes = stackalloc byte[BytesLength];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        referenceId.TryWriteBytes(bytes[sizeof(ulong)..], bigEndian: true, out _);
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Returns false for a malformed id.</summary>
    public static bool TryParse(string text, out VersionName name)
    {
        name = default;
        if (text == Null)
        {
            return true;
        }

        Span<byte> bytes = stackalloc byte[BytesLength];
        if (text.Length != TextLength
            || Base64Url.DecodeFromChars(text, bytes, out _, out int written) != OperationStatus.Done
            || written != bytes.Length)
        {
            return false;
        }

        name = new VersionName(
            new VersionRef(BinaryPrimitives.ReadUInt64BigEndian(bytes)),
            new Guid(bytes[sizeof(ulong)..], bigEndian: true));
        return true;
    }
}

/// <summary>A version as a client names it.</summary>
/// <param name="ReferenceId">Unused for the null version.</param>
public readonly record struct VersionName(VersionRef Version, Guid ReferenceId)
{
    public bool Names(ObjectVersion version) => Version.Number is null || version.ReferenceId == ReferenceId;
}
