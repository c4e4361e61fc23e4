using Ambry.Access.Policies;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

internal static class RoleActions
{
    public static void Register(IamActionTable table, IamDirectory directory)
    {
        table.Add("CreateRole", call => Create(call, directory));
        table.Add("GetRole", call => EntityResults.Single(call, call.Target<IamRole>()));
        table.Add("ListRoles", EntityResults.List<IamRole>);
        table.Add("UpdateRole", Update);
        table.Add("UpdateRoleDescription", UpdateDescription);
        table.AddChange("UpdateAssumeRolePolicy", call => UpdateTrust(call, directory));
        table.AddChange("DeleteRole", call => call.Delete(call.Target<IamRole>()));
    }

    private static QueryResult Create(IamCall call, IamDirectory directory)
    {
        IamRole role = call.Create(new IamRole
        {
            Id = EntityKind.Role.NewId(),
            Name = call.Name("RoleName", EntityKind.Role.NameLengthMax),
            Path = call.Path("Path") ?? "/",
            Trust = call.Document("AssumeRolePolicyDocument", PolicyKind.Trust),
            Description = call.Parameters["Description"],
            MaxSessionSeconds = ReadSessionSeconds(call) ?? IamRole.SessionSecondsDefault,
            Tags = call.Tags(),
            CreatedAt = call.Query.Now,
        });
        return EntityResults.Single(call, call.Edit.Put(Bind(role, call.Account, directory)));
    }

    private static QueryResult Update(IamCall call)
    {
        IamRole role = call.Target<IamRole>();
        call.Edit.Put(role with
        {
            Description = call.Parameters["Description"] ?? role.Description,
            MaxSessionSeconds = ReadSessionSeconds(call) ?? role.MaxSessionSeconds,
        });
        return [];
    }

    private static QueryResult UpdateDescription(IamCall call)
    {
        string description = call.Parameters.Required("Description", 0, int.MaxValue);
        return EntityResults.Single(call, call.Edit.Put(call.Target<IamRole>() with { Description = description }));
    }

    private static void UpdateTrust(IamCall call, IamDirectory directory)
    {
        IamRole role = call.Target<IamRole>() with { Trust = call.Document("PolicyDocument", PolicyKind.Trust) };
        call.Edit.Put(Bind(role, call.Account, directory));
    }

    private static IamRole Bind(IamRole role, IamAccount account, IamDirectory directory)
    {
        if (PublicProviders.FindOpen(account, role) is { } provider)
        {
            throw IamErrors.Malformed(
                $"The trust policy admits every customer of {provider}. Add a condition that names yours, such as one "
                + $"on {provider}:sub.");
        }

        return role with
        {
            TrustedIds = TrustBinding.Bind(role.Trust, directory, arn => TrustBinding.FindId(arn, account, directory)),
        };
    }

    private static int? ReadSessionSeconds(IamCall call) =>
        call.Parameters.Integer("MaxSessionDuration", IamRole.SessionSecondsDefault, EntityRules.SessionSecondsMax);
}
