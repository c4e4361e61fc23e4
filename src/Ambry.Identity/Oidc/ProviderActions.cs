using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Actions;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Network;

namespace Ambry.Identity.Oidc;

/// <summary>The IAM actions on OpenID Connect providers. None of them contacts the provider.</summary>
internal static class ProviderActions
{
    private const int TextLengthMax = 255;

    /// <summary>Above the entity's own limits, whose errors are the ones that clients know.</summary>
    private const int ListLengthMax = 200;

    public static void Register(IamActionTable table, OutboundGuard guard)
    {
        table.Add("CreateOpenIDConnectProvider", call => Create(call, guard));
        table.Add("GetOpenIDConnectProvider", call => Describe(Target(call)));
        table.Add("ListOpenIDConnectProviders", List);
        table.AddChange("DeleteOpenIDConnectProvider", call => call.Edit.Remove(Target(call)));
        table.AddChange("UpdateOpenIDConnectProviderThumbprint", call =>
            call.Edit.Put(Target(call) with { Thumbprints = call.Parameters.List("ThumbprintList", ListLengthMax) }));
        table.AddChange("AddClientIDToOpenIDConnectProvider", call => ChangeClients(call, Enumerable.Union));
        table.AddChange("RemoveClientIDFromOpenIDConnectProvider", call => ChangeClients(call, Enumerable.Except));
        TagActions.Register(table, EntityKind.Provider, Target);
    }

    private static QueryResult Create(IamCall call, OutboundGuard guard)
    {
        string url = call.Parameters.Required("Url", 1, TextLengthMax);
        var provider = new OidcProvider
        {
            Id = EntityKind.Provider.NewId(),
            Name = OidcProvider.NameOf(url),
            Url = url,
            ClientIds = [.. call.Parameters.List("ClientIDList", ListLengthMax).Distinct()],
            Thumbprints = call.Parameters.List("ThumbprintList", ListLengthMax),
            Tags = call.Tags(),
            CreatedAt = call.Query.Now,
        };
        call.AuthorizeNew(provider);
        EntityRules.Check(provider);
        if (!guard.Allows(new Uri(url)))
        {
            throw IamErrors.InvalidInput(
                "The URL must begin with https://, unless oidc.privateOrigins lists its origin.");
        }

        call.Edit.Put(provider);
        return new QueryResult
        {
            { "OpenIDConnectProviderArn", call.Account.ArnOf(provider) },
            { "Tags", provider.Tags.Select(EntityResults.Of) },
        };
    }

    /// <summary>AWS returns the URL without "https://". Terraform puts that back, so "http://" has to stay.</summary>
    private static QueryResult Describe(OidcProvider provider) => new()
    {
        { "Url", provider.Url.StartsWith("https:", StringComparison.Ordinal) ? provider.Name : provider.Url },
        { "ClientIDList", provider.ClientIds },
        { "ThumbprintList", provider.Thumbprints },
        { "CreateDate", provider.CreatedAt },
        { "Tags", provider.Tags.Select(EntityResults.Of) },
    };

    private static QueryResult List(IamCall call)
    {
        IamAccount account = call.Account;
        call.Authorize(account.ArnOf(EntityKind.Provider, "/", "*"));
        var all = account.List<OidcProvider>().Select(one => new QueryResult { { "Arn", account.ArnOf(one) } });
        return new QueryResult { { "OpenIDConnectProviderList", all } };
    }

    private static void ChangeClients(
        IamCall call, Func<IEnumerable<string>, IEnumerable<string>, IEnumerable<string>> change)
    {
        string clientId = call.Parameters.Required("ClientID", 1, TextLengthMax);
        OidcProvider provider = Target(call);
        call.Edit.Put(provider with { ClientIds = [.. change(provider.ClientIds, [clientId])] });
    }

    private static OidcProvider Target(IamCall call, ConditionValues? keys = null)
    {
        string arn = call.Arn("OpenIDConnectProviderArn");
        if (call.Account.FindByArn<OidcProvider>(arn) is { } provider)
        {
            call.Authorize(provider, keys);
            return provider;
        }

        call.Authorize(arn, keys);
        throw IamErrors.NoSuchEntity($"OpenIDConnect Provider not found for arn {IamErrors.Quote(arn)}");
    }
}
