using System.Globalization;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

/// <summary>
/// The conditions of DeleteObject: the ETag, plus the time and size conditions that AWS has for directory buckets. The
/// delete itself evaluates them. Immutable.
/// </summary>
/// <param name="IfMatch">An ETag without quotes, or "*"; null for no condition.</param>
/// <param name="IfLastModified">In whole seconds.</param>
public readonly record struct DeleteConditions(string? IfMatch, DateTimeOffset? IfLastModified, long? IfSizeBytes)
{
    internal const string TimeHeader = "x-amz-if-match-last-modified-time";
    internal const string SizeHeader = "x-amz-if-match-size";

    /// <exception cref="S3Exception">NotImplemented for a list or a weak ETag. InvalidArgument for a malformed time or
    /// size: ignoring the condition would delete the object that it protects.</exception>
    public static DeleteConditions Parse(S3Headers headers) => new(
        WriteConditions.Parse(headers).IfMatch,
        Value(headers, TimeHeader) is { } time
            ? S3Dates.TryParseAny(time, out var parsed) ? parsed : throw Invalid(TimeHeader, time)
            : null,
        Value(headers, SizeHeader) is { } size
            ? TryParseSize(size, out var bytes) ? bytes : throw Invalid(SizeHeader, size)
            : null);

    internal static bool TryParseSize(string value, out long bytes) =>
        long.TryParse(value.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out bytes);

    private static string? Value(S3Headers headers, string name) =>
        headers[name] is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;

    private static S3Exception Invalid(string name, string value) => new(S3Errors.InvalidArgument)
    {
        Extras = [new("ArgumentName", name), new("ArgumentValue", value)],
    };
}
