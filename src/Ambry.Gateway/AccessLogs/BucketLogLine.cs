using System.Globalization;
using System.Text;
using Ambry.Access.Records;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Connections.Features;

namespace Ambry.Gateway.AccessLogs;

/// <summary>Formats the 26 fields of S3's server access log. A line is ASCII and ends with a line feed.</summary>
internal static class BucketLogLine
{
    private const int UriLengthMax = 8192;

    /// <param name="call">Null for the work of a lifecycle rule.</param>
    public static string Of(string owner, AccessRecord record, S3Call? call) =>
        Format(owner, record, NameOperation(record, call), call);

    /// <summary>The line of a copy in the log of its source.</summary>
    public static string OfSource(string owner, AccessRecord record, S3Call call) => Format(
        owner,
        record with
        {
            Bucket = record.SourceBucket,
            Key = record.SourceKey,
            VersionId = record.SourceVersionId,
            IsItem = true,
            BytesOut = 0,
        },
        $"{NameOperation(record, call)}_GET",
        call);

    private static string Format(string owner, AccessRecord record, string operation, S3Call? call)
    {
        var request = record.IsItem ? null : call;
        var signed = call?.KnownAuthentication is { Credential: not null } known ? known : null;
        var isForm = call?.Operation.Kind == S3OperationKind.PostObject;
        var received = record.Time.UtcDateTime.AddMicroseconds(-record.Microseconds);
        string?[] fields =
        [
            Encode(owner),
            record.Bucket,
            received.ToString("'['dd/MMM/yyyy:HH:mm:ss' +0000]'", CultureInfo.InvariantCulture),
            record.Address,
            call is null ? "AmazonS3" : Encode(record.Arn ?? signed?.Principal.Account),
            record.RequestId,
            operation,
            record.Key is null ? null : Uri.EscapeDataString(record.Key).Replace("%2F", "/"),
            Quote(request is null ? null : $"{record.Method} {UriOf(request.Target)} {request.Http.Request.Protocol}"),
            call is null ? null : $"{record.Status}",
            record.HasFailed() ? record.Error : null,
            record.BytesOut > 0 ? $"{record.BytesOut}" : null,
            request is null ? null : $"{SizeOf(request)}",
            request is null ? null : $"{record.Microseconds / 1000}",
            null,

            // The query of a referring page may be that of a presigned URL.
            Quote(AccessRecord.Cut(request?.FindTransportKey("aws:referer")?.Split('?')[0])),
            Quote(request is null ? null : record.UserAgent),
            Encode(record.VersionId),
            call?.Ids.HostId,
            signed is null ? null : (isForm ? call!.Upload.Form.SignedAt : signed.SignedAt) is null ? "SigV2" : "SigV4",
            call?.Http.Features.Get<ITlsHandshakeFeature>()?.NegotiatedCipherSuite?.ToString(),
            signed is null || isForm ? null : signed.IsPresigned ? "QueryString" : "AuthHeader",
            Encode(AccessRecord.Cut(call?.Request.Host)),
            call?.FindTransportKey("s3:tlsversion") is { } version ? $"TLSv{version}" : null,
            null,
            request is { IsAllowedByAcl: true } ? "Yes" : null,
        ];
        return string.Join(' ', fields.Select(field => string.IsNullOrEmpty(field) ? "-" : field)) + "\n";
    }

    private static long? SizeOf(S3Call call) =>
        call.Operation.Kind is S3OperationKind.PutObject or S3OperationKind.UploadPart or S3OperationKind.PostObject
            ? call.Body?.Position
            : call.ObjectSizeBytes;

    private static string NameOperation(AccessRecord record, S3Call? call) => call?.Operation switch
    {
        null => record.Operation == "DeleteObject" ? "S3.EXPIRE.OBJECT" : "S3.DELETE.UPLOAD",
        _ when record.IsItem && !call.IsUpload => "BATCH.DELETE.OBJECT",
        var row when call.Website is not null => $"WEBSITE.{row.Method}.OBJECT",
        var row => $"REST.{(row.Header is null ? row.Method : "COPY")}.{NameResource(row)}",
    };

    private static string NameResource(S3Operation row) => row.Selector switch
    {
        null => row.Level == S3Level.Object || row.Kind == S3OperationKind.PostObject ? "OBJECT" : "BUCKET",
        "uploadId" => row.Method == "PUT" ? "PART" : "UPLOAD",
        "tagging" when row.Level == S3Level.Object => "OBJECT_TAGGING",
        "delete" => "MULTI_OBJECT_DELETE",
        "policy" => "BUCKETPOLICY",
        "versions" => "BUCKETVERSIONS",
        "logging" => "LOGGING_STATUS",
        "object-lock" => "OBJECT_LOCK_CONFIGURATION",
        var other => System.Text.Json.JsonNamingPolicy.SnakeCaseUpper.ConvertName(other).Replace('-', '_'),
    };

    private static string? UriOf(S3Target target)
    {
        var query = string.Join('&', target.Query.Parameters
            .Where(parameter => !MayBeSecret(parameter.Name) && !MayBeSecret(parameter.Value))
            .Select(parameter => parameter.RawName + (parameter.RawValue.Length > 0 ? $"={parameter.RawValue}" : "")));
        return AccessRecord.Cut(query.Length == 0 ? target.RawPath : $"{target.RawPath}?{query}", UriLengthMax);
    }

    /// <summary>A URL that was escaped twice has its signature inside another name or value.</summary>
    private static bool MayBeSecret(string text) =>
        text.Contains("x-amz-", StringComparison.OrdinalIgnoreCase)
        || text.Contains("signature", StringComparison.OrdinalIgnoreCase);

    private static string Quote(string? text) => $"\"{Encode(text ?? "-", keepsBlanks: true)}\"";

    private static string Encode(string? text, bool keepsBlanks = false)
    {
        var encoded = new StringBuilder();
        foreach (var octet in Encoding.UTF8.GetBytes(text ?? ""))
        {
            var isPlain = (char)octet is > ' ' and <= '~' and not ('"' or '\\') || (octet == ' ' && keepsBlanks);
            if (isPlain)
            {
                encoded.Append((char)octet);
            }
            else
            {
                encoded.Append($"%{octet:X2}");
            }
        }

        return encoded.ToString();
    }
}
