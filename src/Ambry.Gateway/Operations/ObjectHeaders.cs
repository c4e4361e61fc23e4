using Ambry.Gateway.Authorization;
using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Websites;
using Ambry.Gateway.Replication;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>The response headers shared by GET and HEAD of an object.</summary>
internal static class ObjectHeaders
{
    private static readonly (string Parameter, string Header)[] Overrides =
    [
        ("response-content-type", "Content-Type"),
        ("response-content-language", "Content-Language"),
        ("response-expires", "Expires"),
        ("response-cache-control", "Cache-Control"),
        ("response-content-disposition", "Content-Disposition"),
        ("response-content-encoding", "Content-Encoding"),
    ];

    /// <summary>Throws for an override that is not a valid header value. Called before the object is opened.</summary>
    public static void CheckOverrides(S3Call call)
    {
        if (!HasOverrides(call))
        {
            return;
        }

        foreach (var (parameter, _) in Overrides)
        {
            if (!call.Caller.IsOfAccount && !call.Permissions.IsLenient && call.Parameter(parameter) is not null)
            {
                throw new S3Exception(
                    S3Errors.InvalidRequest,
                    "Request specific response headers cannot be used for anonymous GET requests.");
            }

            if (call.Parameter(parameter) is { } value && !HeaderValues.IsSendable(value))
            {
                throw new S3Exception(S3Errors.InvalidArgument)
                {
                    Extras = [new("ArgumentName", parameter), new("ArgumentValue", value)],
                };
            }
        }

        // Otherwise a misspelt override would be silently ignored.
        foreach (var parameter in call.Target.Query.AsSpan())
        {
            var name = parameter.Name;
            if (IsOverride(name) && !Array.Exists(Overrides, known => known.Parameter == name))
            {
                throw new S3Exception(S3Errors.InvalidArgument)
                {
                    Extras = [new("ArgumentName", name), new("ArgumentValue", parameter.Value)],
                };
            }
        }
    }

    /// <summary>The request's override of a header, else the stored value; null when neither exists.</summary>
    public static string? Find(OperationCall call, StoredObject source, string name) =>
        call.Parameter($"response-{name.ToLowerInvariant()}")
        ?? source.Version.Headers.Where(header => header.Key == name).Select(header => header.Value).FirstOrDefault()
        ?? (name == "Cache-Control" ? DefaultCacheControlOf(call) : null);

    public static void Apply(S3Call call, StoredObject source, ObjectSelection selection)
    {
        var response = call.Http.Response;
        var headers = response.Headers;
        response.StatusCode = selection.Status;
        response.ContentLength = selection.Length;
        headers.AcceptRanges = "bytes";
        headers.ETag = $"\"{source.Version.ETag}\"";
        headers.LastModified = S3Dates.FormatHttp(source.Version.LastModified);
        VersionHeaders.Apply(call, source);
        LifecycleHeaders.Apply(call, source);
        ObjectLocks.Answer(call, source.Version);
        ApplyReplication(call, source);

        if (selection.Status == StatusCodes.Status206PartialContent)
        {
            var last = selection.Offset + selection.Length - 1;
            headers.ContentRange = $"bytes {selection.Offset}-{last}/{source.Version.SizeBytes}";
        }

        if (DefaultCacheControlOf(call) is { } unlessStored)
        {
            headers.CacheControl = unlessStored;
            WebsiteVisit.AddSurrogateKeys(call);
        }

        foreach (var header in source.Version.Headers)
        {
            headers[header.Key] = header.Value;
        }

        foreach (var item in source.Version.UserMetadata)
        {
            headers[ObjectMetadata.UserPrefix + item.Key] = HeaderValues.ToMailSafe(item.Value);
        }

        if (source.Version.Tags.Count > 0 && ObjectPermissions.MayReadTags(call, source.Version))
        {
            headers[ObjectTags.CountHeader] = source.Version.Tags.Count.ToString();
        }

        if (selection.Part is not null)
        {
            headers["x-amz-mp-parts-count"] = source.Version.Parts.Count.ToString();
        }

        if (HasOverrides(call))
        {
            ApplyOverrides(call);
        }

        ApplyChecksum(call, source, selection);
        call.Website?.Complete(call);
    }

    /// <summary>A shared cache must not pass on what a policy has allowed to some visitors only.</summary>
    private static string? DefaultCacheControlOf(OperationCall call) =>
        (call.DefaultCacheControl is not null || call is S3Call { Website: not null })
        && call.Keys?.DependsOnVisitor == true
        && call.DefaultCacheControl?.Split(',', StringSplitOptions.TrimEntries)
            .Contains("public", StringComparer.OrdinalIgnoreCase) != true
            ? "private"
            : call.DefaultCacheControl;

    private static bool IsOverride(string parameter) => parameter.StartsWith("response-", StringComparison.Ordinal);

    private static bool HasOverrides(S3Call call)
    {
        foreach (var parameter in call.Target.Query.AsSpan())
        {
            if (IsOverride(parameter.Name))
            {
                return true;
            }
        }

        return false;
    }

    public static void ApplyOverrides(S3Call call)
    {
        foreach (var (parameter, header) in Overrides)
        {
            if (call.Parameter(parameter) is { } value)
            {
                call.Http.Response.Headers[header] = value;
            }
        }
    }

    private static void ApplyReplication(S3Call call, StoredObject source)
    {
        var headers = call.Http.Response.Headers;
        if (ReplicationStatus.Of(call.Replication, call.Approved, new(source.Path.Key), source.Version) is { } status)
        {
            headers[ReplicationStatus.Header] = status;
            if (call.Header(ChangeOrigins.ReplicaHeader) is not null)
            {
                headers[ReplicationStatus.CopiesHeader] = string.Join(',', ReplicationState.Of(source.Version).Copies
                    .Select(copy => copy.VersionId).Where(id => id is not null && VersionIds.TryParse(id, out _)));
            }
        }
    }

    // A range response has no checksum: SDKs would compare the object's checksum with the range's bytes.
    private static void ApplyChecksum(S3Call call, StoredObject source, ObjectSelection selection)
    {
        var isAskedFor = "ENABLED".Equals(call.Header("x-amz-checksum-mode"), StringComparison.OrdinalIgnoreCase);
        if (!isAskedFor || source.Version.Checksum is not { } checksum)
        {
            return;
        }

        if (selection.Part is { } part)
        {
            // AWS returns a part's checksum if the object's is composite; a single part equals the whole object.
            if (part.Checksum is { } ofPart && (checksum.IsComposite || source.Version.Parts.Count == 1))
            {
                Checksums.Answer(call, checksum with { Value = ofPart });
            }
        }
        else if (selection.Length == source.Version.SizeBytes)
        {
            Checksums.Answer(call, checksum);
        }
    }
}
