using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// Records the rename request in the renamed object, so that a retry is recognised. Layout: docs/formats.md, "Metadata:
/// keys and values of a shard". Immutable.
/// </summary>
/// <param name="Token">Digest of the client's token.</param>
/// <param name="Parameters">Digest of the request's parameters.</param>
/// <param name="Source">The reference id of the version that was renamed.</param>
internal sealed record RenameMark(Guid Token, Guid Parameters, Guid Source)
{
    private const byte Version = 1;
    private const int Length = 1 + (3 * 16);

    public static RenameMark Of(ObjectPath source, RenameObjectRequest request, Guid referenceId)
    {
        byte[] parameters = [.. source.Key.Span, 0, .. Encoding.UTF8.GetBytes(request.Parameters)];
        return new RenameMark(
            Digest(Encoding.UTF8.GetBytes(request.ClientToken ?? "")), Digest(parameters), referenceId);
    }

    /// <summary>Null when the version was not renamed with a token.</summary>
    public static RenameMark? Find(ObjectVersion? version)
    {
        foreach (var field in version?.Fields ?? [])
        {
            if (field.Number == VersionFields.Rename && field.Value.Length == Length && field.Value.Span[0] == Version)
            {
                var ids = field.Value.Span[1..];
                return new RenameMark(Id(ids), Id(ids[16..]), Id(ids[32..]));
            }
        }

        return null;

        static Guid Id(ReadOnlySpan<byte> bytes) => new(bytes[..16], bigEndian: true);
    }

    /// <summary>The fields of a version with this mark in place of an earlier one.</summary>
    public static IReadOnlyList<VersionField> Replace(IReadOnlyList<VersionField> fields, RenameMark? mark) =>
        fields.With(VersionFields.Rename, mark?.Encode());

    private static Guid Digest(byte[] bytes) => new(SHA256.HashData(bytes).AsSpan(0, 16), bigEndian: true);

    private byte[] Encode()
    {
        byte[] value = new byte[Length];
        value[0] = Version;
        Token.TryWriteBytes(value.AsSpan(1), bigEndian: true, out _);
        Parameters.TryWriteBytes(value.AsSpan(17), bigEndian: true, out _);
        Source.TryWriteBytes(value.AsSpan(33), bigEndian: true, out _);
        return value;
    }
}
