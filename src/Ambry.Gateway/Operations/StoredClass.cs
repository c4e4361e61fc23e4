using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.S3.Names;

namespace Ambry.Gateway.Operations;

/// <summary>An object's storage class: a label stored with its headers and returned by reads.</summary>
internal static class StoredClass
{
    private static readonly byte[] HeaderName = Encoding.ASCII.GetBytes(StorageClasses.HeaderName);

    /// <summary>Empty for the standard class.</summary>
    public static ReadOnlySpan<byte> Of(scoped in ListedFields fields) => fields.FindHeader(HeaderName);

    public static string Of(IReadOnlyList<KeyValuePair<string, string>> headers)
    {
        for (var i = 0; i < headers.Count; i++)
        {
            if (headers[i].Key == StorageClasses.HeaderName)
            {
                return headers[i].Value;
            }
        }

        return StorageClasses.Standard;
    }

    /// <summary>The header for another store's class; none for a class that this store lacks.</summary>
    public static KeyValuePair<string, string>[] Adopt(string? name) =>
        name is not (null or StorageClasses.Standard) && StorageClasses.Immediate.Contains(name)
            ? [new(StorageClasses.HeaderName, name)]
            : [];

    /// <summary>Returns the headers with their storage class replaced by the requested one.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Apply(
        OperationCall call, IReadOnlyList<KeyValuePair<string, string>> headers)
    {
        var asked = call.Header(StorageClasses.HeaderName) ?? StorageClasses.Standard;
        if (asked == Of(headers))
        {
            return headers;
        }

        var others = headers.Where(header => header.Key != StorageClasses.HeaderName);
        return asked == StorageClasses.Standard
            ? [.. others]
            : [.. others, new(StorageClasses.HeaderName, asked)];
    }
}
