using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The inline policies of users, groups and roles.</summary>
internal static class InlinePolicyActions
{
    public static void Register(IamActionTable table)
    {
        foreach (EntityKind kind in EntityKind.Identities)
        {
            table.AddChange($"Put{kind.Title}Policy", call => Put(call, call.Target(kind)));
            table.Add($"Get{kind.Title}Policy", call => Get(call, call.Target(kind)));
            table.AddChange($"Delete{kind.Title}Policy", call => Delete(call, call.Target(kind)));
            table.Add($"List{kind.Title}Policies", call => Paging.Of(
                call, "PolicyNames", call.Target(kind).InlinePolicies, policy => policy.Name, policy => policy.Name));
        }
    }

    public static QueryResult Describe(InlinePolicy policy) =>
        new() { { "PolicyName", policy.Name }, { "PolicyDocument", EntityResults.Encode(policy.Document) } };

    private static void Put(IamCall call, IamIdentity identity)
    {
        var policy = new InlinePolicy(call.Name("PolicyName"), call.Document("PolicyDocument"));
        call.Targets.Add(policy.Name);
        call.Edit.Put(identity with { InlinePolicies = [.. Others(identity, policy.Name), policy] });
    }

    private static QueryResult Get(IamCall call, IamIdentity identity)
    {
        QueryResult result = Describe(Require(call, identity));
        result.Add($"{identity.Kind.Title}Name", identity.Name);
        return result;
    }

    private static void Delete(IamCall call, IamIdentity identity)
    {
        string name = Require(call, identity).Name;
        call.Targets.Add(name);
        call.Edit.Put(identity with { InlinePolicies = [.. Others(identity, name)] });
    }

    private static InlinePolicy Require(IamCall call, IamIdentity identity)
    {
        string name = call.Name("PolicyName");
        return identity.InlinePolicies.Except(Others(identity, name)).FirstOrDefault()
            ?? throw IamErrors.NoSuchEntity($"The {identity.Kind.Word} policy with name {name} cannot be found.");
    }

    private static IEnumerable<InlinePolicy> Others(IamIdentity identity, string name) =>
        identity.InlinePolicies.Where(policy => !policy.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
