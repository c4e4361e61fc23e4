using System.Text.Json;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Encryption;

/// <summary>The validated encryption headers of a request, and those of its response.</summary>
/// <param name="Managed">The requested SSE-S3 or SSE-KMS.</param>
/// <param name="BucketKey">The bucket key header, which may also modify a bucket's default.</param>
internal readonly record struct EncryptionHeaders(
    Envelope? Managed, bool? BucketKey, CustomerKey? Customer, CustomerKey? SourceCustomer)
{
    public const string Name = "x-amz-server-side-encryption";

    private const string KeyId = Name + "-aws-kms-key-id";
    private const string Context = Name + "-context";
    private const string BucketKeyEnabled = Name + "-bucket-key-enabled";
    private const int ContextLengthMax = 4096;

    private static readonly HashSet<string> Known = new(StringComparer.OrdinalIgnoreCase)
    {
        Name, KeyId, Context, BucketKeyEnabled,
        CustomerKey.TargetPrefix + "algorithm", CustomerKey.TargetPrefix + "key", CustomerKey.TargetPrefix + "key-MD5",
        CustomerKey.SourcePrefix + "algorithm", CustomerKey.SourcePrefix + "key", CustomerKey.SourcePrefix + "key-MD5",
    };

    /// <summary>Allocates nothing for a request without such headers.</summary>
    public static EncryptionHeaders Read(OperationCall call, GatewayOptions options)
    {
        if (!HasAny(call))
        {
            return default;
        }

        bool? bucketKey = call.Header(BucketKeyEnabled) is not { } text ? null
            : bool.TryParse(text, out bool isEnabled) ? isEnabled
            : throw Invalid(BucketKeyEnabled, "The value must be true or false.");
        var headers = new EncryptionHeaders(
            ReadManaged(call, options),
            bucketKey,
            CustomerKey.Read(call, CustomerKey.TargetPrefix, options),
            CustomerKey.Read(call, CustomerKey.SourcePrefix, options));
        return headers is { Managed: not null, Customer: not null }
            ? throw Invalid(Name, "A customer-provided key cannot be combined with another kind of encryption.")
            : headers;
    }

    /// <summary>Interprets an algorithm and key id from headers or from a bucket's default.</summary>
    public static Envelope ToEnvelope(string algorithm, string? keyId) => algorithm switch
    {
        "AES256" when keyId is null => new Envelope(EncryptionKind.S3, IKeyService.DefaultKey),
        "AES256" => throw Invalid(Name, "A KMS key id requires the algorithm aws:kms."),
        "aws:kms" => new Envelope(
            EncryptionKind.Kms, KeyNames.Parse(keyId) ?? throw new S3Exception(KmsErrors.NotFound)),
        "aws:kms:dsse" => throw new S3Exception(S3Errors.NotImplemented, "DSSE-KMS is not implemented; use aws:kms."),
        _ => throw Invalid(Name, "The encryption algorithm must be AES256 or aws:kms."),
    };

    /// <summary>Omits the value, which may be a key.</summary>
    public static S3Exception Invalid(string header, string message) =>
        new(S3Errors.InvalidArgument, message) { Extras = [new("ArgumentName", header)] };

    /// <summary>Reports an object's encryption. An error response clears these headers.</summary>
    public void Answer(OperationCall call, Envelope envelope, GatewayOptions options)
    {
        if (envelope.Kind == EncryptionKind.Customer)
        {
            call.Answer(CustomerKey.TargetPrefix + "algorithm", "AES256");
            call.Answer(CustomerKey.TargetPrefix + "key-MD5", Customer?.Md5);
            return;
        }

        call.Answer(Name, envelope.Kind == EncryptionKind.S3 ? "AES256" : "aws:kms");
        if (envelope.Kind == EncryptionKind.Kms)
        {
            call.Answer(KeyId, $"arn:aws:kms:{options.Region}:{options.AccountId}:key/{envelope.KeyName}");
            call.Answer(BucketKeyEnabled, envelope.HasBucketKey ? "true" : null);
            call.Answer(Context, Managed is { Context.Length: > 0 } ? envelope.Context : null);
        }
    }

    /// <summary>Refuses misspelt and misplaced headers: ignoring one would store plaintext.</summary>
    private static bool HasAny(OperationCall call)
    {
        foreach (var parameter in call.Target.Query.AsSpan())
        {
            if (IsAboutEncryption(parameter.Name) && parameter.Value.Length > 0 && call.Header(parameter.Name) is null)
            {
                throw Invalid(Name, "Only a presigned URL may carry encryption headers in its query.");
            }
        }

        bool hasAny = false;
        foreach (var field in call.Request.Headers.AsSpan())
        {
            if (IsAboutEncryption(field.Key))
            {
                hasAny = Known.Contains(field.Key) ? true : throw Invalid(field.Key, "Unknown encryption header.");
            }
        }

        return hasAny;
    }

    private static bool IsAboutEncryption(string name) => name.StartsWith(Name, StringComparison.OrdinalIgnoreCase)
        || name.StartsWith("x-amz-copy-source-server-side-encryption", StringComparison.OrdinalIgnoreCase);

    private static Envelope? ReadManaged(OperationCall call, GatewayOptions options)
    {
        string? algorithm = call.Header(Name)?.Trim();
        string? keyId = call.Header(KeyId)?.Trim();
        string? context = call.Header(Context);
        KeyArns.Check(call, keyId, options);
        Envelope? envelope = algorithm is null ? null : ToEnvelope(algorithm, keyId);
        if ((keyId ?? context) is not null && envelope is not { Kind: EncryptionKind.Kms })
        {
            throw Invalid(Name, "A KMS key id or an encryption context requires the algorithm aws:kms.");
        }

        return context is null ? envelope : envelope! with { Context = ReadContext(context) };
    }

    private static string ReadContext(string text)
    {
        try
        {
            byte[] json = Convert.FromBase64String(Base64Text.ClearUnusedBits(text));
            return text.Length <= ContextLengthMax
                && JsonSerializer.Deserialize<Dictionary<string, string>>(json) is not null
                    ? Convert.ToBase64String(json)
                    : throw new FormatException();
        }
        catch (Exception fault) when (fault is FormatException or JsonException)
        {
            throw Invalid(Context, "The encryption context must be a JSON object of strings in 4 KiB of Base64.");
        }
    }
}
