using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>Describes entities in the shapes of AWS's service model.</summary>
internal static class EntityResults
{
    /// <summary>The form in lists, which has neither tags nor a boundary.</summary>
    public static QueryResult Summary(IamCall call, IamEntity entity)
    {
        var result = new QueryResult
        {
            { "Path", entity.Path },
            { $"{entity.Kind.Title}Name", entity.Name },
            { $"{entity.Kind.Title}Id", entity.Id },
            { "Arn", call.Account.ArnOf(entity) },
            { "CreateDate", entity.CreatedAt },

            // Not in AWS's model, which cannot disable an identity.
            { "IsDisabled", (entity as IamIdentity)?.IsDisabled },
        };
        if (entity is IamRole role)
        {
            result.Add("AssumeRolePolicyDocument", Encode(role.Trust));
            result.Add("Description", role.Description);
            result.Add("MaxSessionDuration", role.MaxSessionSeconds);
        }
        else if (entity is ManagedPolicy policy)
        {
            IamIdentity[] users = [.. call.Account.ListReferrers(policy.Id)];
            result.Add("DefaultVersionId", VersionId(policy.DefaultVersion));
            result.Add(
                "AttachmentCount",
                users.Count(identity => identity.AttachedPolicyIds.Contains(policy.Id))
                + call.Account.Externals.ListClaimants(policy.Id).Count());
            result.Add("PermissionsBoundaryUsageCount", users.Count(identity => identity.BoundaryId == policy.Id));
            result.Add("IsAttachable", true);
            result.Add("UpdateDate", policy.Versions[^1].CreatedAt);
        }

        return result;
    }

    /// <param name="hasEmptyTags">Whether an entity without tags gets an empty list instead of none.</param>
    public static QueryResult Detail(IamCall call, IamEntity entity, bool hasEmptyTags = false)
    {
        QueryResult result = Summary(call, entity);
        if (call.BoundaryArnOf(entity) is { } boundary)
        {
            result.Add(
                "PermissionsBoundary",
                new QueryResult { { "PermissionsBoundaryType", "Policy" }, { "PermissionsBoundaryArn", boundary } });
        }

        result.Add("Description", (entity as ManagedPolicy)?.Description);
        result.Add("Tags", entity.Tags.Count > 0 || hasEmptyTags ? entity.Tags.Select(Of) : null);
        if (entity is IamRole && call.Query.Action is "iam:GetRole" or "iam:GetAccountAuthorizationDetails")
        {
            result.Add("RoleLastUsed", new QueryResult());
        }

        return result;
    }

    /// <summary>The result of Create and Get: the entity under the name of its kind.</summary>
    public static QueryResult Single(IamCall call, IamEntity entity) =>
        new() { { entity.Kind.Title, Detail(call, entity) } };

    /// <summary>The result of ListUsers, ListGroups and ListRoles.</summary>
    public static QueryResult List<T>(IamCall call)
        where T : IamEntity
    {
        EntityKind kind = EntityKind.Of<T>();
        Func<IamEntity, bool> isWanted = call.AuthorizeList(kind);
        return Paging.OfEntities(
            call, kind.Plural, from => call.Account.List<T>(from).Where(isWanted), entity => Summary(call, entity));
    }

    public static QueryResult Of(IamTag tag) => new() { { "Key", tag.Key }, { "Value", tag.Value } };

    public static QueryResult Of(ManagedPolicy policy, PolicyVersion version, bool hasDocument) => new()
    {
        { "Document", hasDocument ? Encode(version.Document) : null },
        { "VersionId", VersionId(version.Number) },
        { "IsDefaultVersion", version.Number == policy.DefaultVersion },
        { "CreateDate", version.CreatedAt },

        // Not in AWS's model. An editor needs it, because a new version with the same text has another meaning.
        { "Dialect", version.Document.IsMinio ? "MinIO" : null },
    };

    public static QueryResult Attached(IamCall call, ManagedPolicy policy) =>
        new() { { "PolicyName", policy.Name }, { "PolicyArn", call.Account.ArnOf(policy) } };

    public static string VersionId(int number) => $"v{number}";

    /// <summary>IAM returns every policy document percent-encoded.</summary>
    public static string Encode(PolicyDocument document) => Uri.EscapeDataString(document.Text);
}
