using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>The byte range and response status of a GET or HEAD.</summary>
/// <param name="Part">The part of a multipart object that was requested by number.</param>
internal readonly record struct ObjectSelection(int Status, long Offset, long Length, PartSummary? Part)
{
    private static readonly string[] Refreshed = ["Cache-Control", "Expires"];

    /// <summary>Evaluates conditions, part number and range, in this order.</summary>
    public static ObjectSelection Of(OperationCall call, StoredObject source, TimeProvider time)
    {
        call.ObjectSizeBytes = source.Version.SizeBytes;
        CheckConditions(call, source, time);
        var range = call.Header("Range");
        if (call.Parameter("partNumber") is not { } partNumber)
        {
            return OfRange(call, source, range);
        }

        return range is null
            ? OfPart(source, PartNumber.Parse(partNumber))
            : throw new S3Exception(
                S3Errors.InvalidRequest, "Cannot specify both Range header and partNumber query parameter");
    }

    /// <exception cref="S3Exception">NotModified or PreconditionFailed.</exception>
    public static void CheckConditions(OperationCall call, StoredObject source, TimeProvider time)
    {
        var version = source.Version;
        switch (ReadConditions.Evaluate(call.Request.Headers, version.ETag, version.LastModified, time.GetUtcNow()))
        {
            case ConditionOutcome.NotModified:
                throw new S3Exception(S3Errors.NotModified) { Headers = [.. Validators(call, source)] };
            case ConditionOutcome.PreconditionFailed:
                var condition = call.Header("If-Match") is not null ? "If-Match" : "If-Unmodified-Since";
                throw new S3Exception(S3Errors.PreconditionFailed) { Extras = [new("Condition", condition)] };
            default:
                return;
        }
    }

    // The headers that RFC 9110, section 15.4.5, requires in a 304. Caches refresh their copy with them.
    private static IEnumerable<KeyValuePair<string, string>> Validators(OperationCall call, StoredObject source)
    {
        yield return new("ETag", $"\"{source.Version.ETag}\"");
        yield return new("Last-Modified", S3Dates.FormatHttp(source.Version.LastModified));
        foreach (var name in Refreshed)
        {
            if (ObjectHeaders.Find(call, source, name) is { } value)
            {
                yield return new(name, value);
            }
        }
    }

    private static ObjectSelection OfRange(OperationCall call, StoredObject source, string? range)
    {
        if (!IfRange.Permits(call.Header("If-Range"), source.Version.ETag, source.Version.LastModified))
        {
            range = null;
        }

        var selected = RangeHeader.Parse(range, source.Version.SizeBytes);
        return selected.Kind switch
        {
            ByteRangeKind.Single =>
                new(StatusCodes.Status206PartialContent, selected.Offset, selected.Length, null),
            ByteRangeKind.Unsatisfiable => throw Unsatisfiable(range, source),
            _ => new(StatusCodes.Status200OK, 0, source.Version.SizeBytes, null),
        };
    }

    private static ObjectSelection OfPart(StoredObject source, int number)
    {
        if (source.Version.Parts.Count == 0 && number == 1)
        {
            // An empty range cannot be written into Content-Range.
            var status = source.Version.SizeBytes == 0 ? StatusCodes.Status200OK : StatusCodes.Status206PartialContent;
            return new(status, 0, source.Version.SizeBytes, null);
        }

        // Parts are counted in their order in the object, whatever numbers they were uploaded under.
        if (number > source.Version.Parts.Count)
        {
            throw new S3Exception(S3Errors.InvalidPartNumber)
            {
                Extras =
                [
                    new("ActualPartCount", Math.Max(source.Version.Parts.Count, 1).ToString()),
                    new("PartNumberRequested", number.ToString()),
                ],
                Headers = [new("Content-Range", $"bytes */{source.Version.SizeBytes}")],
            };
        }

        var offset = source.Version.Parts.Take(number - 1).Sum(part => part.SizeBytes);
        var part = source.Version.Parts[number - 1];
        return part.SizeBytes == 0
            ? new(StatusCodes.Status200OK, offset, 0, part)
            : new(StatusCodes.Status206PartialContent, offset, part.SizeBytes, part);
    }

    private static S3Exception Unsatisfiable(string? range, StoredObject source) => new(S3Errors.InvalidRange)
    {
        Extras = [new("RangeRequested", range ?? string.Empty), new(
            "ActualObjectSize", source.Version.SizeBytes.ToString())],
        Headers = [new("Content-Range", $"bytes */{source.Version.SizeBytes}")],
    };
}
