using System.Buffers.Text;
using Ambry.Access;
using Ambry.Gateway;

namespace Ambry.Handles;

/// <summary>
/// Admits requests with a configured key or a signed URL, and determines their effective fields. Without a configured
/// key, admits any request that comes from this machine itself, and not through a proxy. Thread safe.
/// </summary>
internal sealed class HandleAuthorizer(HandleKeys keys, TimeProvider time)
{
    private static readonly Principal Service = new(PrincipalKind.Service, "", "handle key");
    private static readonly Principal SignedUrl = new(PrincipalKind.SignedUrl, "", "signed URL");

    /// <exception cref="HandleException">The request has no valid key, or its signed URL is altered or
    /// expired.</exception>
    public async ValueTask CheckAsync(HandleCall call)
    {
        var request = call.Http.Request;
        var headers = HandleFields.FromHeaders(request.Headers);
        if (IsAllowed(Principal.Anonymous, call.Route))
        {
            return;
        }

        if (request.Query.Keys.Any(k => k.StartsWith(HandleHeaders.Prefix, StringComparison.OrdinalIgnoreCase)))
        {
            CheckSignedUrl(call, headers);
        }
        else
        {
            CheckKey(call);
            await CheckDirectAsync(call);
            Require(IsAllowed(Service, call.Route), "The key does not permit this operation.");
            call.Fields = headers;
        }

        call.Http.Features.Get<IClientConnection>()?.Trust();
    }

    private static bool IsAllowed(Principal who, HandleRoute route)
    {
        var ask = new Ask(HandleActions.Prefix + route.Operation, Resource.Store);
        return AccessRules.Decide(who, ask, default, AccessState.Empty).Grant is not null;
    }

    private void CheckKey(HandleCall call)
    {
        var request = call.Http.Request;
        if (!keys.AsksForBearer && !LocalCaller.IsNamed(request))
        {
            throw new HandleException(
                HandleFault.Forbidden,
                "Without a key, the Host header must be localhost or a loopback address.")
            {
                Refusal = Refusal.ForeignHost,
            };
        }

        if (keys.AsksForBearer && !keys.IsBearer(request.Headers.Authorization))
        {
            throw new HandleException(HandleFault.Unauthorized, "A key or a signed URL is required.")
            {
                Headers = [new("WWW-Authenticate", "Bearer")],
                Refusal = request.Headers.Authorization.Count > 0 ? Refusal.WrongProof : Refusal.NoProof,
            };
        }
    }

    private async ValueTask CheckDirectAsync(HandleCall call)
    {
        if (!keys.AsksForBearer && await LocalCaller.FindProxyAsync(call.Http) is { } sign)
        {
            throw new HandleException(HandleFault.Forbidden, $"Requests through a proxy need handle.key: {sign}.")
            {
                Refusal = Refusal.Proxy,
            };
        }
    }

    private void CheckSignedUrl(HandleCall call, HandleFields headers)
    {
        var request = call.Http.Request;
        var signed = HandleFields.FromQuery(request.Query);
        var fixedFields = signed.Without(HandleHeaders.Signature);
        Require(
            TryDecode(signed[HandleHeaders.Signature], out byte[] shown)
            && keys.IsSignatureOfUrl(shown, request.Method, request.Path.Value ?? "", fixedFields.All),
            "The signature does not match the URL.");
        Require(IsAllowed(SignedUrl, call.Route), "A signed URL does not permit this operation.");

        // The expiry and the size limit were validated when the URL was signed.
        long expiry = fixedFields.Number(HandleHeaders.Expiry, 0, long.MaxValue) ?? 0;
        Require(time.GetUtcNow().ToUnixTimeSeconds() < expiry, "The signed URL has expired.");
        bool isUpload = call.Route.Operation == HandleOperation.PostBlob;
        call.UploadBytesMax = isUpload ? fixedFields.Number(HandleHeaders.MaxUploadSize, 0, long.MaxValue) ?? 0 : null;
        call.Fields = Merge(
            fixedFields.Without(HandleHeaders.Expiry, HandleHeaders.MaxUploadSize), headers);
    }

    /// <summary>
    /// The bearer of a URL can add only the upload size to the signed fields, and that is only a check.
    /// </summary>
    private static HandleFields Merge(HandleFields fixedFields, HandleFields headers)
    {
        foreach (var header in headers.All)
        {
            bool isSizeCheck = header.Key == HandleHeaders.BlobSize && fixedFields[header.Key] is null;
            Require(
                isSizeCheck || fixedFields[header.Key] == header.Value,
                $"{header.Key} differs from the signed value.");
        }

        return fixedFields[HandleHeaders.BlobSize] is null && headers[HandleHeaders.BlobSize] is { } size
            ? fixedFields.With(HandleHeaders.BlobSize, size)
            : fixedFields;
    }

    /// <summary>Accepts only the canonical encoding of a signature.</summary>
    private static bool TryDecode(string? text, out byte[] signature)
    {
        signature = [];
        if (text is null || !Base64Url.IsValid(text, out int length) || length != HandleKeys.SignatureBytes)
        {
            return false;
        }

        signature = Base64Url.DecodeFromChars(text);
        return Base64Url.EncodeToString(signature) == text;
    }

    private static void Require(bool holds, string message)
    {
        if (!holds)
        {
            throw new HandleException(HandleFault.Forbidden, message) { Refusal = Refusal.WrongProof };
        }
    }
}
