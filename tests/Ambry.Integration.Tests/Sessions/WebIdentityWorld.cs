using System.Text.Json.Nodes;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>Adds a provider for the client "app", and the role "web" for its group "staff".</summary>
public abstract class WebIdentityWorld : SessionWorld
{
    private protected const string BadToken = "400 InvalidIdentityToken";
    private protected const string Unreachable = "400 IDPCommunicationError";

    private protected TestIssuer Issuer { get; } = new();

    /// <summary>The prefix of the provider's condition keys.</summary>
    private protected string Provider => Issuer.Url["http://".Length..];

    private protected string ProviderArn => $"arn:aws:iam::{Number}:oidc-provider/{Provider}";

    public override async Task InitializeAsync()
    {
        await Issuer.StartAsync();
        await base.InitializeAsync();
        await AddProviderAsync(Issuer.Url);
        string staff = $"'ForAnyValue:StringEquals':{{'{Provider}:groups':'staff'}}";
        await CreateRoleAsync("web", TrustingWeb(staff), Reading);
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await Issuer.DisposeAsync();
    }

    private protected override IEnumerable<string> PrivateOrigins() => [Issuer.Origin];

    private protected Task AddProviderAsync(string url) =>
        IamAsync("CreateOpenIDConnectProvider", $"Url={url}", "ClientIDList.member.1=app");

    private protected string TrustingWeb(string when) =>
        $"{{'Effect':'Allow','Principal':{{'Federated':'{ProviderArn}'}},'Action':'sts:*','Condition':{{{when}}}}}";

    /// <summary>Valid claims with changes, in JSON with single quotes. A null removes a claim.</summary>
    private protected string Claims(string changes = "")
    {
        var claims = new JsonObject
        {
            ["iss"] = Issuer.Url,
            ["sub"] = "ann",
            ["aud"] = "app",
            ["exp"] = Time.GetUtcNow().ToUnixTimeSeconds() + 300,
            ["groups"] = new JsonArray("all", "staff"),
        };
        foreach ((string name, JsonNode? value) in JsonNode.Parse($"{{{changes}}}".Replace('\'', '"'))!.AsObject())
        {
            claims.Remove(name);
            if (value is not null)
            {
                claims[name] = value.DeepClone();
            }
        }

        return claims.ToJsonString();
    }

    private protected Task<Reply> ExchangeAsync(string token, string role = "web") => StsAsync(
        caller: null,
        "AssumeRoleWithWebIdentity",
        [$"RoleArn={RoleArn(role)}", "RoleSessionName=web", $"WebIdentityToken={token}"]);
}
