using System.Globalization;
using Ambry.Protocol;

namespace Ambry.Handles;

/// <summary>Parses typed field values; a malformed value is a client error. Stateless.</summary>
internal static class FieldReader
{
    /// <summary>A hundred years. Longer-lived blobs should be permanent.</summary>
    private const long TtlSecondsMax = 100L * 365 * 24 * 60 * 60;

    public static string Require(this HandleFields fields, string name, int lengthMax)
    {
        string? value = fields.Text(name, lengthMax);
        return string.IsNullOrEmpty(value)
            ? throw new HandleException(HandleFault.MissingArguments, $"{name} is missing.")
            : value;
    }

    public static string? Text(this HandleFields fields, string name, int lengthMax)
    {
        string? value = fields[name];
        return value is null || value.Length <= lengthMax
            ? value
            : throw new HandleException(
                HandleFault.InvalidArguments, $"{name} is longer than {lengthMax} characters.");
    }

    public static bool Flag(this HandleFields fields, string name) => fields[name]?.ToLowerInvariant() switch
    {
        null or "false" => false,
        "true" => true,
        _ => throw new HandleException(HandleFault.InvalidArguments, $"{name} is true or false."),
    };

    /// <summary>An integer within bounds; null when absent.</summary>
    public static long? Number(this HandleFields fields, string name, long min, long max)
    {
        string? value = fields[name];
        if (value is null)
        {
            return null;
        }

        bool isNumber = long.TryParse(
            value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        return isNumber && number >= min && number <= max
            ? number
            : throw new HandleException(
                HandleFault.InvalidArguments, $"{name} is a whole number from {min} to {max}.");
    }

    /// <summary>The TTL; null (permanent) when the field is -1 or absent.</summary>
    public static TimeSpan? Lifetime(this HandleFields fields)
    {
        long? seconds = fields.Number(HandleHeaders.Ttl, -1, TtlSecondsMax);
        return seconds switch
        {
            null or -1 => null,
            0 => throw new HandleException(
                HandleFault.InvalidArguments, $"{HandleHeaders.Ttl} is -1 or a number of seconds from 1."),
            _ => TimeSpan.FromSeconds(seconds.Value),
        };
    }

    /// <summary>The target blob of a request that has no id in its path.</summary>
    public static BlobId RequireBlobId(this HandleFields fields)
    {
        // Accepts a leading slash, as in an upload's Location header.
        string text = fields.Require(HandleHeaders.BlobId, 1024);
        return BlobId.TryParse(text.StartsWith('/') ? text.AsSpan(1) : text, out var id)
            ? id
            : throw new HandleException(HandleFault.InvalidBlobId, $"{HandleHeaders.BlobId} is not a blob id.");
    }
}
