using Ambry.Access;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Operations;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// The state that the decisions of one request share: its budget, and the condition keys that do not depend on a
/// resource. Each key is computed once, because the budget does not count the parsing of headers. Not thread safe.
/// </summary>
internal sealed class RequestKeys(OperationCall call, GatewayOptions options, TimeProvider time)
{
    private Dictionary<string, ConditionValue>? _found;

    public MatchBudget Budget { get; } = new();

    /// <summary>The keys of DeleteObjects.</summary>
    public ResourceBatch? Batch { get; set; }

    /// <summary>The bucket's encryption setting, if the request writes a version.</summary>
    public EncryptionConfiguration? DefaultEncryption { get; set; }

    /// <summary>Whether a decision has asked where the request comes from, so it may differ for the next one.</summary>
    public bool DependsOnVisitor =>
        _found?.Keys.Any(name => name is "aws:sourceip" or "aws:referer" or "aws:useragent") == true;

    public Forwarding? Forwarding => call.FindClaims(options).Parse(options);

    private OperationKeys Operation => field ??= new OperationKeys(call, time);

    private ClientOrigin Origin => call.FindOrigin(options);

    public ConditionValue Find(ConditionKey key)
    {
        if (key.Tag.Length > 0)
        {
            return Operation.Find(key);
        }

        if (!(_found ??= []).TryGetValue(key.Name, out var value))
        {
            _found.Add(key.Name, value = Compute(key));
        }

        return value;
    }

    public bool HasRead(string name) => _found?.ContainsKey(name) == true;

    private ConditionValue Compute(ConditionKey key) => key.Name switch
    {
        "aws:sourceip" => Origin.Address?.ToString(),
        "aws:securetransport" => Origin.IsSecure,
        "aws:currenttime" => time.GetUtcNow(),
        "aws:epochtime" => time.GetUtcNow().ToUnixTimeSeconds().ToString(),
        "aws:referer" or "aws:useragent" => call.FindTransportKey(key.Name),
        "aws:requestedregion" => options.Region,
        "s3:tlsversion" => Origin.IsForwarded ? null : call.FindTransportKey(key.Name),
        "s3:x-amz-content-sha256" => call.Authentication.PayloadHash,
        "s3:authtype" when call is InProcessCall { CountsAsSigned: true } => "REST-HEADER",
        "s3:signatureversion" when call is InProcessCall { CountsAsSigned: true } => "AWS4-HMAC-SHA256",
        "s3:authtype" or "s3:signatureversion" or "s3:signatureage" => OfSignature(key.Name),
        _ => Operation.Find(key),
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

            // A form is valid before its date, so a negative age would pass every limit until then. Version 2 signs
            // no date, so it has the greatest age.
            _ => isForm || signed.IsPresigned
                ? ((time.GetUtcNow() - signedAt)?.Duration() ?? TimeSpan.MaxValue).TotalMilliseconds.ToString("0")
                : null,
        };
    }
}
