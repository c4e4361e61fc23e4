using Ambry.Identity.External;
using Ambry.Identity.Oidc;

namespace Ambry.Admin.Minio;

/// <summary>`mc idp openid list`, from which scripts take the ARN of a role policy.</summary>
internal static class MinioOpenId
{
    public static readonly MinioOperation Operation =
        new("GET idp-config/openid", "ConfigUpdate", ListAsync) { IsSealed = true };

    /// <summary>Null unless the words of a refused path or subsystem are about a provider.</summary>
    public static string? FindAdvice(string[] words) => words switch
    {
        ["idp-config" or "identity", "openid", ..] => "Ambry.S3 takes an OIDC provider from the variables "
            + "MINIO_IDENTITY_OPENID_CONFIG_URL, _CLIENT_ID and _CLIENT_SECRET; see docs/oidc.md.",
        ["idp-config" or "identity", "ldap", ..] =>
            "Ambry.S3 takes a directory from the variables MINIO_IDENTITY_LDAP_*; see docs/ldap.md.",
        _ => null,
    };

    private static Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        return Task.FromResult<object?>(call.Iam.Keys.Iam.Root.Providers.OfType<OpenIdProvider>().Select(one => new
        {
            type = ExternalIdentity.OpenId,
            name = one.Name,
            enabled = true,
            roleARN = one.RolePolicies is [] ? "" : one.RoleArn,
        }));
    }
}
