using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.S3.Errors;
using Ambry.S3.Forms;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Minio;

/// <summary>
/// Decides on every header, parameter and form field that only MinIO defines; see docs/minio-extensions.md. A name in
/// MinIO's namespaces is refused unless this class knows that it is served or has no effect. Stateless.
/// </summary>
internal static class MinioRequests
{
    public const string ForceDelete = "x-minio-force-delete";
    public const string ForceCreate = "x-minio-force-create";
    public const string Extract = "x-minio-extract";

    private const string Prefix = "x-minio-";

    /// <summary>The first words after the prefix that MinIO and its clients use. Others are a caller's own.</summary>
    private static readonly string[] Families =
    [
        "check", "config", "extract", "fanout", "force", "internal", "lifecycle", "meta",
        "multipart", "replication", "source", "tagging", "tier",
    ];

    private static readonly HashSet<string> Accepted = new(StringComparer.OrdinalIgnoreCase)
    {
        ForceDelete, ForceCreate, Extract,

        // These only keep a MinIO from passing a request on, or order the changes of two MinIOs.
        MinioReplicas.Mark, "x-minio-source-proxy-request", "x-minio-check-replication-ready",
        "x-minio-tagging-proxied", "x-minio-source-replication-tagging-timestamp",
        "x-minio-source-replication-retention-timestamp", "x-minio-source-replication-legalhold-timestamp",
    };

    /// <summary>Runs before authorization. The signature is still checked against the request as received.</summary>
    public static void CorrectSpellings(S3Call call)
    {
        if (call.Permissions.IsLenient)
        {
            call.Request = LooseSpellings.CorrectHeaders(call.Request);
            call.Target = call.Request.Method == "DELETE" ? call.Target : LooseSpellings.CorrectQuery(call.Target);
        }
    }

    /// <exception cref="S3Exception">NotImplemented, with the name.</exception>
    public static void Check(OperationCall call)
    {
        foreach (var (name, value) in call.Request.Headers.AsSpan())
        {
            if (IsMinios(name) && value.Length > 0 && !Accepted.Contains(name) && !IsOfReplica(call, name))
            {
                throw Refuse(name);
            }
        }

        foreach (var parameter in call.Target.Query.AsSpan())
        {
            if (IsForeign(parameter.Name, call.Target.IsObject))
            {
                throw Refuse(parameter.Name);
            }
        }
    }

    /// <summary>A fan-out list is outside the signed policy, so the bearer of any form could write every key.</summary>
    public static void Check(PostForm form)
    {
        if (form.Fields.FirstOrDefault(field => IsMinios(field.Key) && field.Value.Length > 0).Key is { } name)
        {
            throw Refuse(name);
        }
    }

    /// <summary>
    /// Reads a header that widens a request. It must be signed, or the bearer of a URL for one object could add it.
    /// </summary>
    public static bool IsOn(OperationCall call, string header) => call.Header(header)?.Trim().ToLowerInvariant() switch
    {
        null or "false" or "f" or "0" => false,
        not ("true" or "t" or "1") => throw new S3Exception(S3Errors.InvalidArgument, $"{header} is true or false."),
        _ when call.Authentication.Credential is null || call.Authentication.SignedHeaders.Contains(header) => true,

        // Signature Version 2 cannot sign these headers.
        _ when header != ForceDelete && call.Authentication is { IsPresigned: false, SignedAt: null } => true,
        _ => throw new S3Exception(S3Errors.AccessDenied, $"The header {header} must be signed."),
    };

    /// <summary>Whether `mc` or one of MinIO's SDKs has sent the request.</summary>
    public static bool IsOfSdk(OperationCall call) =>
        call.Header("User-Agent")?.StartsWith("MinIO ", StringComparison.Ordinal) == true;

    public static S3Exception Refuse(string name, string where = "") =>
        new(S3Errors.NotImplemented, $"MinIO's extension {name} is not implemented{where}.")
        {
            Extras = [new("ArgumentName", name)],
        };

    public static bool Begins(string name, string start) => name.StartsWith(start, StringComparison.OrdinalIgnoreCase);

    private static bool IsMinios(string name) => Begins(name, Prefix) && HasFamily(name[Prefix.Length..]);

    private static bool HasFamily(string rest) => Array.Exists(Families, family => Begins(rest, family));

    /// <summary>On a bucket, an unknown sub-resource would be answered with a listing, or create the bucket.</summary>
    private static bool IsForeign(string name, bool isOfObject) => name == "lambdaArn" || IsMinios(name)
        || (!isOfObject && (name is "qos" or "qos-metrics" || Begins(name, "minio-") || Begins(name, "replication-")));

    /// <summary>The other requests of a replication, such as those for parts, repeat the version's headers.</summary>
    private static bool IsOfReplica(OperationCall call, string name) =>
        (Begins(name, "x-minio-source-") || Begins(name, "x-minio-replication-"))
        && (MinioReplicas.Claims(call)
            || (call.Request.Headers[MinioReplicas.Mark] is not null && !OperationKeys.IsUpload(call)));
}
