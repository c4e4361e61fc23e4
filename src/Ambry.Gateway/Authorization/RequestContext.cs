using System.Security.Authentication;
using Ambry.Access;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Connections.Features;

namespace Ambry.Gateway.Authorization;

/// <summary>The condition keys of one decision, computed when a statement reads them. Not thread safe.</summary>
internal sealed class RequestContext(S3Call call, AccessTarget target, GatewayOptions options, TimeProvider time)
    : IRequestContext
{
    private ClientOrigin? _origin;
    private OperationKeys? _operation;

    private ClientOrigin Origin => _origin ??= ClientOrigin.Of(call.Http, options.TrustedProxies);

    public ConditionValue Find(ConditionKey key) => target.Keys?.Find(key) is { Count: > 0 } own ? own : key.Name switch
    {
        "aws:sourceip" => Origin.Address?.ToString(),
        "aws:securetransport" => Origin.IsSecure,
        "aws:currenttime" => time.GetUtcNow(),
        "aws:epochtime" => time.GetUtcNow().ToUnixTimeSeconds().ToString(),
        "aws:referer" => (string?)call.Http.Request.Headers.Referer,
        "aws:useragent" => (string?)call.Http.Request.Headers.UserAgent,
        "aws:requestedregion" => options.Region,
        "aws:resourceaccount" or "s3:resourceaccount" =>
            call.Owners.Find(target.Bucket?.Owner ?? call.Owner)?.AccountId,
        "s3:tlsversion" => Origin.IsForwarded ? null : TlsVersion(),
        "s3:versionid" => target.VersionId,
        "s3:existingobjecttag/" => key.FindTag(target.Version?.Tags),
        "s3:requestobjecttag/" when target.InheritedTags is { } tags => key.FindTag(tags),
        "s3:requestobjecttagkeys" when target.InheritedTags is { } tags => tags.Select(tag => tag.Key).ToArray(),
        "s3:x-amz-content-sha256" => call.Authentication.PayloadHash,
        "s3:authtype" or "s3:signatureversion" or "s3:signatureage" => OfSignature(key.Name),
        _ => (_operation ??= new OperationKeys(call, time)).Find(key),
    };

    private string? TlsVersion() => call.Http.Features.Get<ITlsHandshakeFeature>()?.Protocol switch
    {
        null => null,
        SslProtocols.Tls13 => "1.3",
        SslProtocols.Tls12 => "1.2",
        _ => "1.0",
    };

    private string? OfSignature(string key)
    {
        var signed = call.Authentication;
        var isForm = call.Operation.Kind == S3OperationKind.PostObject;
        var signedAt = isForm ? call.Upload.Form.SignedAt : signed.SignedAt;
        return signed.Credential is null ? null : key switch
        {
            "s3:authtype" => isForm ? "POST" : signed.IsPresigned ? "REST-QUERY-STRING" : "REST-HEADER",
            "s3:signatureversion" => signedAt is null ? "AWS" : "AWS4-HMAC-SHA256",
            // A form is valid before its date, so a negative age would pass every limit until then.
            _ => isForm || signed.IsPresigned
                ? (time.GetUtcNow() - signedAt)?.Duration().TotalMilliseconds.ToString("0")
                : null,
        };
    }
}
