using Ambry.Identity.External;
using Ambry.Identity.Oidc;

namespace Ambry.Admin.Minio;

/// <summary>`mc idp openid list`, from which scripts take the ARN of a role policy.</summary>
internal static class MinioOpenId
{
    public static readonly MinioOperation Operation =
        new("GET idp-config/openid", "ConfigUpdate", ListAsync) { IsSealed = true };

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
