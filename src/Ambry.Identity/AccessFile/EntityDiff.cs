using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.AccessFile;

/// <summary>Describes the changes of a transaction for a person who reviews them. Pure.</summary>
internal static class EntityDiff
{
    public static IEnumerable<FileChange> Of(IamEdit edit) => edit.Changes
        .Select(change => (Old: edit.Before.FindById<IamEntity>(change.Key), New: change.Value))
        .OrderBy(pair => IamAccount.KeyOf(pair.New ?? pair.Old!), StringComparer.Ordinal)
        .Select(pair => Describe(edit, pair.Old, pair.New));

    private static FileChange Describe(IamEdit edit, IamEntity? old, IamEntity? next)
    {
        string[] before = old is null || next is null ? [] : [.. Facts(edit.Before, old)];
        string[] after = next is null ? [] : [.. Facts(edit.Account, next)];
        IamEntity entity = next ?? old!;
        return new FileChange(
            edit.Before.Owner.Name,
            old is null ? FileChange.Create : next is null ? FileChange.Delete : FileChange.Update,
            entity.Kind.Word,
            entity.Name,
            [.. before.Except(after).Select(fact => $"- {fact}"), .. after.Except(before).Select(fact => $"+ {fact}")]);
    }

    private static IEnumerable<string> Facts(IamAccount account, IamEntity entity)
    {
        IEnumerable<string?> own = entity switch
        {
            IamUser user => [.. user.GroupIds.Select(id => $"group {account.FindById<IamGroup>(id)?.Name}")],
            IamRole role =>
            [
                $"trust {Show(role.Trust)}", $"maxSessionDuration {role.MaxSessionSeconds}", Show(role.Description),
            ],
            ManagedPolicy policy => [$"document {Show(policy.Document)}", Show(policy.Description)],
            OidcProvider provider =>
            [
                $"url {provider.Url}",
                .. provider.ClientIds.Select(id => $"clientId {id}"),
                .. provider.Thumbprints.Select(thumbprint => $"thumbprint {thumbprint}"),
            ],
            _ => [],
        };
        return own
            .Concat(entity is IamIdentity identity ? PolicyFacts(account, identity) : [])
            .Concat(entity.Tags.Select(tag => $"tag {tag.Key}={tag.Value}"))
            .Append(entity.Path == "/" ? null : $"path {entity.Path}")
            .OfType<string>();
    }

    private static IEnumerable<string?> PolicyFacts(IamAccount account, IamIdentity identity) =>
    [
        .. identity.AttachedPolicyIds.Select(id => $"policy {IamPrincipals.FindManaged(account, id).Name}"),
        .. identity.InlinePolicies.Select(policy => $"inline policy {policy.Name} {Show(policy.Document)}"),
        identity.BoundaryId is { } boundary ? $"boundary {IamPrincipals.FindManaged(account, boundary).Name}" : null,
    ];

    private static string? Show(string? description) =>
        description is null ? null : $"description {description.ReplaceLineEndings(" ")}";

    private static string Show(PolicyDocument? document) =>
        string.Join(' ', (document?.Text ?? "").Split(['\r', '\n'], StringSplitOptions.TrimEntries)).Trim();
}

/// <summary>One entity or access key that applying the file changes.</summary>
/// <param name="Details">Lines that begin with + or -; never a secret.</param>
internal sealed record FileChange(string Account, string Verb, string Kind, string Name, IReadOnlyList<string> Details)
{
    public const string Create = "create";
    public const string Update = "update";
    public const string Delete = "delete";
}
