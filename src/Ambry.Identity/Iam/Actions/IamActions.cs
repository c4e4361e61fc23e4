using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>Registers the actions on users, groups, roles, policies and access keys.</summary>
internal static class IamActions
{
    public static IamActionTable Register(QueryActions actions, IamServices services)
    {
        var table = new IamActionTable(actions, services);
        var keys = new UserKeys(services);
        UserActions.Register(table, keys);
        GroupActions.Register(table);
        RoleActions.Register(table, services.Store.Directory);
        InlinePolicyActions.Register(table);
        AttachmentActions.Register(table);
        PolicyActions.Register(table);
        PolicyVersionActions.Register(table);
        TagActions.Register(table);
        AccountActions.Register(table, services.Keys);
        SimulationActions.Register(table);
        new AccessKeyActions(services, keys).Register(table);
        return table;
    }
}
