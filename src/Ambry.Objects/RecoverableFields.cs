using System.Buffers.Text;
using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// The version fields that a rebuild recovers from blobs. The ACL is not among them, because a rebuild must not bring
/// back a revoked grant. They are stored as headers with illegal names, so the garbage scan of an older release still
/// decodes the blob metadata. Pure.
/// </summary>
internal static class RecoverableFields
{
    private static readonly (int Number, string Name)[] Names =
        [(VersionFields.Lock, ":lock"), (VersionFields.Encryption, ":encryption")];

    public static IReadOnlyList<KeyValuePair<string, string>> AddTo(
        IReadOnlyList<KeyValuePair<string, string>> headers, IReadOnlyList<VersionField> fields)
    {
        foreach (var (number, name) in Names)
        {
            if (fields.Find(number) is { } value)
            {
                headers = [.. headers, new(name, Convert.ToBase64String(value.Span))];
            }
        }

        return headers;
    }

    /// <summary>Moves the fields out of the headers. Returns false if one is malformed.</summary>
    public static bool TryTake(List<KeyValuePair<string, string>> headers, out IReadOnlyList<VersionField> fields)
    {
        fields = [];
        foreach (var (number, name) in Names)
        {
            int at = headers.FindIndex(header => header.Key == name);
            if (at < 0)
            {
                continue;
            }

            if (!Base64.IsValid(headers[at].Value))
            {
                return false;
            }

            fields = fields.With(number, Convert.FromBase64String(headers[at].Value));
            headers.RemoveAt(at);
        }

        return true;
    }
}
