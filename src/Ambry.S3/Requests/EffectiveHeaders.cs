using Ambry.S3.Auth;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;

namespace Ambry.S3.Requests;

/// <summary>
/// The headers as operations see them. Presigning clients move headers into the query. This class restores them before
/// authorization, so that policies and operations see one value and never check both places: an overlooked copy source
/// would write an empty object, and an overlooked condition would overwrite one. Stateless.
/// </summary>
public static class EffectiveHeaders
{
    private const string AmzPrefix = "x-amz-";

    // The signature's own parameters. Their date and token may differ from the headers' without conflict.
    private static readonly HashSet<string> OfSignature = new(StringComparer.OrdinalIgnoreCase)
    {
        "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-expires", "x-amz-security-token",
        "x-amz-signature", "x-amz-signedheaders",
    };

    // Version 2 does not sign these, so its URLs do not carry them. In version 4 a header of the same name wins:
    // browsers send their own Content-Type and Range, and a signer that objects lists the name as a signed header.
    private static readonly HashSet<string> Defaults = new(StringComparer.OrdinalIgnoreCase)
    {
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "range",
    };

    private enum Effect
    {
        None,

        /// <summary>The parameter counts if there is no such header.</summary>
        Default,

        /// <summary>The parameter counts, and a header must not differ from it.</summary>
        Binding,
    }

    /// <summary>Returns the request as operations see it.</summary>
    /// <exception cref="S3Exception">InvalidArgument when a header and a parameter of the same name differ, or the name
    /// is not a valid header name.</exception>
    public static S3Request Apply(S3Request request, S3Query query)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(query);
        var (isPresigned, isOldSigned) = AuthParameters.KindOf(query);
        if (!isPresigned && !isOldSigned)
        {
            return request;
        }

        S3Headers? headers = null;
        foreach (var parameter in query.AsSpan())
        {
            var effect = parameter.PresignedIndex < 0 ? EffectOf(parameter, query, isOld: !isPresigned) : Effect.None;
            if (effect != Effect.None)
            {
                Add(headers ??= Copy(request.Headers), parameter.Name, parameter.Value.Trim(' ', '\t'), effect);
            }
        }

        return headers is null ? request : request with { Headers = headers };
    }

    internal static bool IsAmz(string name) => name.StartsWith(AmzPrefix, StringComparison.OrdinalIgnoreCase);

    internal static S3Exception Contradiction(string name, string value) =>
        Invalid("A header and a query parameter of the same name differ.", name, value);

    private static Effect EffectOf(S3QueryParameter parameter, S3Query query, bool isOld)
    {
        var name = parameter.Name;
        if (IsAmz(name))
        {
            var isPlaceholder = !isOld && ChecksumAlgorithms.IsValueHeader(name) && IsPlaceholder(parameter, query);
            return isPlaceholder || OfSignature.Contains(name) ? Effect.None : Effect.Binding;
        }

        // A condition only restricts the request, so it counts although version 2 does not sign it.
        return ChangeConditions.IsOne(name) || Is(name, "content-md5") || (isOld && Is(name, "content-type"))
            ? Effect.Binding
            : Is(name, "if-range") || (!isOld && Defaults.Contains(name)) ? Effect.Default : Effect.None;
    }

    /// <summary>
    /// Whether a checksum is one that an SDK computed before it knew the body. Such a checksum is not listed as a
    /// signed header, and it is that of an empty body or comes with the SDK's own algorithm parameter.
    /// </summary>
    private static bool IsPlaceholder(S3QueryParameter checksum, S3Query query)
    {
        if (query.Parameters.Any(parameter => parameter.PresignedIndex == PresignedNames.SignedHeaders
            && parameter.Value.Split(';').Contains(checksum.Name, StringComparer.OrdinalIgnoreCase)))
        {
            return false;
        }

        return query.Parameters.Any(parameter => Is(parameter.Name, "x-amz-sdk-checksum-algorithm"))
            || (ChecksumAlgorithms.TryParseHeader(checksum.Name, out var algorithm)
                && checksum.Value == OfEmptyBody(algorithm));
    }

    private static string OfEmptyBody(ChecksumAlgorithm algorithm)
    {
        using var hasher = new ChecksumHasher(algorithm);
        return hasher.GetCurrentValue().Base64;
    }

    private static bool Is(string name, string header) => name.Equals(header, StringComparison.OrdinalIgnoreCase);

    private static S3Headers Copy(S3Headers headers)
    {
        var copy = new S3Headers(headers.Fields.Count + 1);
        foreach (var field in headers.Fields)
        {
            copy.Add(field.Key, field.Value);
        }

        return copy;
    }

    private static void Add(S3Headers headers, string name, string value, Effect effect)
    {
        if (!HeaderNames.IsToken(name))
        {
            throw Invalid("No header can have this name.", name, value);
        }

        if (headers[name] is not { } known)
        {
            headers.Add(name, value);
        }
        else if (effect == Effect.Binding && known.Trim() != value.Trim())
        {
            throw Contradiction(name, value);
        }
    }

    private static S3Exception Invalid(string message, string name, string value) =>
        new(S3Errors.InvalidArgument, message)
        {
            Extras = [new("ArgumentName", name.ToLowerInvariant()), new("ArgumentValue", value)],
        };
}
