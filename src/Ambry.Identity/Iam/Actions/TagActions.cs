using Ambry.Access;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The tags of entities. Their keys ignore case.</summary>
internal static class TagActions
{
    public static void Register(IamActionTable table)
    {
        Register(table, EntityKind.User, (call, keys) => call.Target<IamUser>(keys));
        Register(table, EntityKind.Role, (call, keys) => call.Target<IamRole>(keys));
        Register(table, EntityKind.Policy, (call, keys) => call.TargetPolicy(keys));
    }

    /// <param name="target">Finds the entity and checks the permission with the given condition keys.</param>
    public static void Register(IamActionTable table, EntityKind kind, Func<IamCall, ConditionValues, IamEntity> target)
    {
        table.AddChange($"Tag{kind.Title}", call =>
        {
            IamEntity entity = target(call, QueryKeys.OfRequestTags(call.Parameters.Tags()));
            IReadOnlyList<IamTag> tags = call.Tags();
            call.Edit.Put(entity with { Tags = [.. Without(entity, tags.Select(tag => tag.Key)), .. tags] });
        });
        table.AddChange($"Untag{kind.Title}", call =>
        {
            string[] keys = [.. call.Parameters.List("TagKeys", EntityRules.TagsMax)];
            IamEntity entity = target(call, ConditionValues.Empty.With("aws:TagKeys", keys));
            call.Edit.Put(entity with { Tags = [.. Without(entity, keys)] });
        });
        table.Add($"List{kind.Title}Tags", call => Paging.Of(
            call, "Tags", target(call, ConditionValues.Empty).Tags, tag => tag.Key, EntityResults.Of));
    }

    private static IEnumerable<IamTag> Without(IamEntity entity, IEnumerable<string> keys) =>
        entity.Tags.ExceptBy(keys, tag => tag.Key, StringComparer.OrdinalIgnoreCase);
}
