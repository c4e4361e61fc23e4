using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The inline policies of users, groups and roles.</summary>
internal static class InlinePolicyActions
{
    public static void Register(IamActionTable table)
    {
        foreach (EntityKind kind in EntityKind.Holders)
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

    private static void Put(IamCall call, PolicyHolder holder)
    {
        var policy = new InlinePolicy(call.Name("PolicyName"), call.Document("PolicyDocument"));
        call.Targets.Add(policy.Name);
        call.Edit.Put(holder with { InlinePolicies = [.. Others(holder, policy.Name), policy] });
    }

    private static QueryResult Get(IamCall call, PolicyHolder holder)
    {
        QueryResult result = Describe(Require(call, holder));
        result.Add($"{holder.Kind.Title}Name", holder.Name);
        return result;
    }

    private static void Delete(IamCall call, PolicyHolder holder)
    {
        string name = Require(call, holder).Name;
        call.Targets.Add(name);
        call.Edit.Put(holder with { InlinePolicies = [.. Others(holder, name)] });
    }

    private static InlinePolicy Require(IamCall call, PolicyHolder holder)
    {
        string name = call.Name("PolicyName");
        return holder.InlinePolicies.Except(Others(holder, name)).FirstOrDefault()
            ?? throw IamErrors.NoSuchEntity($"The {holder.Kind.Word} policy with name {name} cannot be found.");
    }

    private static IEnumerable<InlinePolicy> Others(PolicyHolder holder, string name) =>
        holder.InlinePolicies.Where(policy => !policy.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
}
