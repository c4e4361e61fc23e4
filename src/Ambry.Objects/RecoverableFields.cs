using System.Buffers.Text;
using System.Globalization;
using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>
/// The version fields that a rebuild recovers from blobs. The ACL is not among them, because a rebuild must not bring
/// back a revoked grant. They are stored as headers with illegal names, so the garbage scan of an older release still
/// decodes the blob metadata. Pure.
/// </summary>
internal static class RecoverableFields
{
    private const string NumberName = ":imported";

    private static readonly (int Number, string Name)[] Names =
        [(VersionFields.Lock, ":lock"), (VersionFields.Encryption, ":encryption"), (VersionFields.SourceId, ":source")];

    public static IReadOnlyList<KeyValuePair<string, string>> AddTo(
        IReadOnlyList<KeyValuePair<string, string>> headers, IReadOnlyList<VersionField> fields, ulong importedNumber)
    {
        foreach (var (number, name) in Names)
        {
            if (fields.Find(number) is { } value)
            {
                headers = [.. headers, new(name, Convert.ToBase64String(value.Span))];
            }
        }

        return importedNumber == 0
            ? headers
            : [.. headers, new(NumberName, importedNumber.ToString(CultureInfo.InvariantCulture))];
    }

    /// <summary>Moves the fields out of the headers. Returns false if one is malformed.</summary>
    public static bool TryTake(
        List<KeyValuePair<string, string>> headers, out IReadOnlyList<VersionField> fields, out ulong importedNumber)
    {
        (fields, importedNumber) = ([], 0);
        if (headers is [.., { Key: NumberName, Value: var digits }])
        {
            headers.RemoveAt(headers.Count - 1);
            if (!ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out importedNumber))
            {
                return false;
            }
        }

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
