using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Forms;

/// <summary>
/// The signed policy of a form: its expiry and the allowed values of each field. A field without a condition is
/// rejected, and so is a policy without a bucket condition. Immutable.
/// </summary>
public sealed class PostPolicy
{
    private const string IgnoredPrefix = "x-ignore-";

    private static readonly string[] ExpirationFormats =
        ["yyyy-MM-dd'T'HH:mm:ss'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'"];

    // Trailing commas are in AWS's own examples.
    private static readonly JsonDocumentOptions Json = new() { AllowTrailingCommas = true, MaxDepth = 8 };

    /// <summary>The signature, the policy and the file need no condition.</summary>
    private static readonly HashSet<string> Exempt = new(StringComparer.OrdinalIgnoreCase)
    {
        "AWSAccessKeyId", "signature", "x-amz-signature", "policy", PostForm.FileField,
    };

    private readonly DateTimeOffset _expiration;
    private readonly List<PolicyCondition> _conditions;

    private PostPolicy(DateTimeOffset expiration, List<PolicyCondition> conditions)
    {
        _expiration = expiration;
        _conditions = conditions;
    }

    /// <param name="base64">As sent in the form.</param>
    /// <exception cref="S3Exception">InvalidPolicyDocument, with the reason.</exception>
    public static PostPolicy Parse(string base64)
    {
        ArgumentNullException.ThrowIfNull(base64);
        var text = new byte[base64.Length];
        if (!Convert.TryFromBase64String(Base64Text.ClearUnusedBits(base64), text, out var length))
        {
            throw FormErrors.InvalidPolicy("invalid Base64 encoding.");
        }

        try
        {
            using var document = JsonDocument.Parse(WithoutDollarEscapes(text.AsSpan(0, length)), Json);
            return Read(document.RootElement);
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            // The second exception type is thrown for an escaped unpaired surrogate.
            throw FormErrors.InvalidPolicy("Invalid JSON.");
        }
    }

    /// <summary>Checks the form against the policy and returns the allowed file sizes.</summary>
    /// <param name="bucket">The request's target bucket, regardless of any form field.</param>
    /// <exception cref="S3Exception">AccessDenied, with the condition that failed.</exception>
    public FileSizes Check(PostForm form, string bucket, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(form);
        if (now > _expiration)
        {
            throw FormErrors.Expired();
        }

        var sizes = FileSizes.Any;
        foreach (var condition in _conditions)
        {
            if (!condition.Holds(condition.IsOf("bucket") ? bucket : form[condition.Field ?? ""]))
            {
                throw FormErrors.ConditionFailed(condition.Text);
            }

            sizes = sizes.And(condition.Sizes ?? FileSizes.Any);
        }

        CheckCovered("bucket");
        foreach (var field in form.Fields)
        {
            CheckCovered(field.Key);
        }

        return sizes;
    }

    private void CheckCovered(string field)
    {
        if (!Exempt.Contains(field) && !field.StartsWith(IgnoredPrefix, StringComparison.OrdinalIgnoreCase)
            && !_conditions.Exists(condition => condition.IsOf(field)))
        {
            throw FormErrors.Uncovered(field);
        }
    }

    private static PostPolicy Read(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw FormErrors.InvalidPolicy("Invalid JSON.");
        }

        foreach (var member in root.EnumerateObject())
        {
            if (member.Name is not ("expiration" or "conditions"))
            {
                throw FormErrors.InvalidPolicy($"Unexpected: '{member.Name.ToLowerInvariant()}'");
            }
        }

        if (!root.TryGetProperty("expiration", out var expiration))
        {
            throw FormErrors.InvalidPolicy("Policy missing expiration.");
        }

        if (!root.TryGetProperty("conditions", out var conditions))
        {
            throw FormErrors.InvalidPolicy("Policy missing conditions.");
        }

        return conditions.ValueKind == JsonValueKind.Array
            ? new PostPolicy(ReadExpiration(expiration), [.. conditions.EnumerateArray().Select(PolicyCondition.Read)])
            : throw FormErrors.InvalidPolicy("Invalid 'conditions' value: must be a List.");
    }

    private static DateTimeOffset ReadExpiration(JsonElement element) =>
        element.ValueKind == JsonValueKind.String && DateTimeOffset.TryParseExact(
            element.GetString(),
            ExpirationFormats,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
            out var time)
            ? time
            : throw FormErrors.InvalidPolicy($"Invalid 'expiration' value: '{element}'");

    /// <summary>AWS's guide escapes dollar signs in policies, which is not valid JSON.</summary>
    private static ReadOnlyMemory<byte> WithoutDollarEscapes(ReadOnlySpan<byte> json)
    {
        var plain = new ArrayBufferWriter<byte>(json.Length + 1);
        while (json.IndexOf((byte)'\\') is >= 0 and var slash && slash + 1 < json.Length)
        {
            plain.Write(json[..slash]);
            plain.Write(json[slash + 1] == '$' ? "$"u8 : json.Slice(slash, 2));
            json = json[(slash + 2)..];
        }

        plain.Write(json);
        return plain.WrittenMemory;
    }
}
