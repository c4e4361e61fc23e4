using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Identity.Oidc;

namespace Ambry.Integration.Tests.Minio;

public sealed class MinioOpenIdTests
{
    private const string Valid = "CONFIG_URL=https://sso.test/c CLIENT_ID=store";

    [Fact]
    public async Task Names_and_fields_with_underscores_stay_apart()
    {
        var (providers, warnings) = await ReadAsync(
            $"{Valid} REDIRECT_URI_DYNAMIC=on CLAIM_PREFIX=x/ ENABLE_OLD=off CONFIG_URL_MY_SSO=http://dex/c "
            + "CLIENT_ID_MY_SSO=minio-client-app ROLE_POLICY_MY_SSO=a,b REDIRECT_URI_MY_SSO=https://ui.test:443/back");

        warnings.ShouldBeEmpty();
        providers.Select(one => (one.Name, one.Claim, one.HasDynamicRedirect, one.RedirectUri, one.RolePolicies.Count))
            .ShouldBe([("_", "x/policy", true, null, 0), ("MY_SSO", "policy", false, "https://ui.test:443/back", 2)]);
        providers[1].HasRole("arn:minio:iam:eu::role/nOybJqMNzNmroqEKq5D0EUsRZw0").ShouldBeTrue();
    }

    [Theory]
    [InlineData("CLIENT_ID=store", 0, "MINIO_IDENTITY_OPENID_CONFIG_URL is missing")]
    [InlineData("CLIENT_ID_A=store CONFIG_URL_A=hidden", 0, "CONFIG_URL_A must be a URL")]
    [InlineData($"{Valid} ENABLE=hidden", 0, "must be on or off")]
    [InlineData($"{Valid} ROLE_POLICY=readwrite CLAIM_NAME=groups", 0, "does not go with a claim name")]
    [InlineData($"{Valid} CONFIG_URL_B=https://b.test CLIENT_ID_B=store", 1, "B is off: another provider")]
    [InlineData($"{Valid} CLIENT_SECRET_FILE=/", 1, "CLIENT_SECRET_FILE")]
    [InlineData($"{Valid} VENDOR=keycloak", 1, "oidc.keyLife")]
    public async Task A_mistake_is_a_warning_without_the_value(string variables, int left, string warning)
    {
        var (providers, warnings) = await ReadAsync(variables);

        providers.Length.ShouldBe(left);
        warnings.ShouldHaveSingleItem().ShouldContain(warning);
        warnings[0].ShouldNotContain("hidden");
    }

    private static async Task<(OpenIdProvider[] Providers, List<string> Warnings)> ReadAsync(string variables)
    {
        var environment = variables.Split(' ').Select(pair => pair.Split('='))
            .ToDictionary(pair => $"MINIO_IDENTITY_OPENID_{pair[0]}", pair => pair[1]);
        environment["AMBRY_ACCESS_KEY"] = "root";
        var (parsed, _) = CommandLine.Parse(["server", "/no/store"]);
        SettingsReader settings = await ServerStart.ReadAsync(ServerMode.Minio, parsed, environment, default);
        ServerOptions options = ServerOptionsReader.Read(settings).Options.ShouldNotBeNull();
        return ([.. options.Identity.Providers.OfType<OpenIdProvider>()], settings.Warnings);
    }
}
