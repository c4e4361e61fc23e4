using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Minio;

/// <summary>
/// In a bucket that drops leading slashes, replaces a client's "/a//b" by "a/b", unless the very name is stored. It
/// runs between authentication and authorization, so signatures cover the name, and all else sees the key. In-process
/// calls name stored keys, and do not pass here. Thread safe.
/// </summary>
internal sealed class LeadingSlashes(IObjectStore store, GatewayOptions options)
{
    /// <summary>The key that MinIO takes the name for; null if there is no other. Dots are never resolved.</summary>
    public static byte[]? Shorten(BucketRecord bucket, ReadOnlySpan<byte> name)
    {
        if (name is not [(byte)'/', ..] || !bucket.HasSetting(BucketSettingNames.DropSlashes))
        {
            return null;
        }

        List<byte> key = new(name.Length);
        for (var i = 1; i < name.Length; i++)
        {
            if (name[i] != '/' || name[i - 1] != '/')
            {
                key.Add(name[i]);
            }
        }

        // An empty key would turn a request for an object into one for the bucket.
        return key.Count == 0 ? null : [.. key];
    }

    /// <summary>Changes the target, and the header that names a source.</summary>
    public async ValueTask RetargetAsync(S3Call call)
    {
        if (await FindBucketAsync(call, call.Target.Bucket, call.Target.Key) is { } bucket
            && await FindKeyAsync(bucket, call.Target.Key, call.Aborted) is { } key
            && !await HasOtherUseAsync(call, bucket))
        {
            call.Target = call.Target.WithKey(key);
        }

        if (FindSource(call) is { } source && await FindBucketAsync(call, source.Bucket, source.Key) is { } from
            && await FindKeyAsync(from, source.Key, call.Aborted) is { } sourceKey)
        {
            ReplaceSource(call, source with { Key = sourceKey });
        }
    }

    /// <summary>Null if the name is the key. A delete marker counts as stored: versions may lie behind it.</summary>
    /// <exception cref="IOException">The look-up failed.</exception>
    public async ValueTask<byte[]?> FindKeyAsync(
        BucketRecord bucket, ReadOnlyMemory<byte> name, CancellationToken token) =>
        name.Length <= S3Target.KeyLengthMaxBytes && Shorten(bucket, name.Span) is { } key
        && await TargetOf(bucket, name).InspectAsync(StoreOf(bucket), token) is { Value: null }
            ? key
            : null;

    private static AccessTarget TargetOf(BucketRecord bucket, ReadOnlyMemory<byte> name) =>
        new(bucket, BucketAccess.Default, new Resource(bucket.Name, name));

    private static string? SourceHeaderOf(S3Call call) => Authorizer.HasSource(call) ? CopySource.HeaderName
        : call.Operation.Kind == S3OperationKind.RenameObject ? RenameSource.HeaderName
        : null;

    /// <summary>Parses only a source that may begin with a slash.</summary>
    private static CopySource? FindSource(S3Call call)
    {
        if (SourceHeaderOf(call) is not { } header || call.Header(header) is not { } text
            || !(text.Contains("//") || text.Contains("%2F", StringComparison.OrdinalIgnoreCase)))
        {
            return null;
        }

        try
        {
            return Authorizer.HasSource(call)
                ? CopySource.Parse(text)
                : new CopySource(call.BucketName, RenameSource.ParseKey(text, call.BucketName), VersionId: null);
        }
        catch (S3Exception)
        {
            // The operation reports a malformed source in its turn.
            return null;
        }
    }

    private static void ReplaceSource(S3Call call, CopySource source)
    {
        var version = source.VersionId is null ? "" : $"?versionId={source.VersionId}";
        var text = $"/{source.Bucket}/{Uri.EscapeDataString(source.KeyText)}{version}";
        var (header, headers) = (SourceHeaderOf(call)!, new S3Headers());
        foreach (var (name, value) in call.Request.Headers.AsSpan())
        {
            if (!name.Equals(header, StringComparison.OrdinalIgnoreCase))
            {
                headers.Add(name, value);
            }
        }

        headers.Add(header, text);
        call.Request = call.Request with { Headers = headers };
    }

    /// <summary>A fall-back to MinIO would find the short key under the long name.</summary>
    private IObjectStore StoreOf(BucketRecord bucket) =>
        BucketSource.MayBeMinio(bucket) ? options.LocalObjects ?? store : store;

    private async ValueTask<BucketRecord?> FindBucketAsync(S3Call call, string? bucket, ReadOnlyMemory<byte> name) =>
        name.Span is [(byte)'/', ..] ? (await store.FindBucketAsync(bucket!, call.Aborted)).Value : null;

    /// <summary>Whether the request is for an upload, or a whole folder, that is stored under the very name.</summary>
    private async ValueTask<bool> HasOtherUseAsync(S3Call call, BucketRecord bucket)
    {
        if (call.Parameter("uploadId") is { } id)
        {
            var upload = await TargetOf(bucket, call.Target.Key).InspectUploadAsync(store, id, call.Aborted);
            return !upload.IsUnknown;
        }

        if (call.Operation.Kind != S3OperationKind.DeleteObject || !MinioRequests.IsOn(call, MinioRequests.ForceDelete))
        {
            return false;
        }

        var folder = Encoding.UTF8.GetBytes(call.Target.KeyText.TrimEnd('/') + "/");
        var first = new VersionListQuery(folder, Delimiter: default, KeyMarker: default, null, MaxItems: 1);
        return (await StoreOf(bucket).ListVersionsAsync(bucket.Ref, first, call.Aborted)).Require(call).Items.Count > 0;
    }
}
