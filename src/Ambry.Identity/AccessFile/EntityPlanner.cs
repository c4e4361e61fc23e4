using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.AccessFile;

/// <summary>
/// Edits one account so that the file's entities in it are exactly the declared ones. An entity that stays keeps its
/// unique id, and with it its sessions and its grants in bucket policies. One use.
/// </summary>
/// <param name="source">The file's name.</param>
internal sealed class EntityPlanner(IamEdit edit, string source, IamDirectory directory, DateTimeOffset now)
{
    // The ids of the declared entities by ARN; a trust policy may name a role that is not stored yet.
    private readonly Dictionary<string, string> _idByArn = new(StringComparer.Ordinal);

    // The file's stored entities that it no longer declares, by id.
    private readonly Dictionary<string, IamEntity> _leaving =
        edit.Before.All.Where(entity => entity.Source == source).ToDictionary(entity => entity.Id);

    /// <summary>Keys that users still list although an operator has deleted them.</summary>
    public required IReadOnlyCollection<string> DeletedKeys { get; init; }

    /// <exception cref="AccessFileException">The declarations do not fit the account.</exception>
    public void Plan(IReadOnlyList<DeclaredEntity> declared)
    {
        List<DeclaredEntity> identified = [.. declared.Select(Identify)];

        // Nothing refers to these, and their removal makes room below the account's limits.
        Remove(entity => entity is not (IamGroup or ManagedPolicy));
        foreach (DeclaredEntity next in identified)
        {
            AccessFileException.At(next.Line, () => edit.Put(Resolve(next)));
        }

        Remove(entity => entity is IamGroup);
        Remove(entity => entity is ManagedPolicy);
    }

    private void Remove(Func<IamEntity, bool> isDue)
    {
        foreach (IamEntity entity in _leaving.Values.Where(isDue))
        {
            AccessFileException.At(0, () =>
            {
                edit.Remove(entity);
                return entity;
            });
        }
    }

    private DeclaredEntity Identify(DeclaredEntity declared)
    {
        IamEntity entity = declared.Entity;
        IamEntity? stored = edit.Before.Find(entity.Kind, entity.Name);
        if (stored is not null && !_leaving.Remove(stored.Id))
        {
            string origin = stored.Source is null ? "the IAM API" : $"the access file '{stored.Source}'";
            throw new AccessFileException(
                declared.Line, $"the {entity.Kind.Word} {stored.Name} exists already and belongs to {origin}");
        }

        entity = entity with
        {
            Id = stored?.Id ?? entity.Kind.NewId(),
            CreatedAt = stored?.CreatedAt ?? now,
            Source = source,
        };
        _idByArn[edit.Before.ArnOf(entity)] = entity.Id;
        return declared with { Entity = entity };
    }

    private IamEntity Resolve(DeclaredEntity declared)
    {
        IamEntity? stored = edit.Before.FindById<IamEntity>(declared.Entity.Id);
        if (declared.Entity is not IamIdentity identity)
        {
            return declared.Entity is ManagedPolicy policy ? Revise(policy, stored as ManagedPolicy) : declared.Entity;
        }

        identity = identity with
        {
            AttachedPolicyIds = [.. declared.Policies.Select(FindPolicy).Distinct().Order(StringComparer.Ordinal)],
            BoundaryId = declared.Boundary is { } boundary ? FindPolicy(boundary) : null,
        };
        return identity switch
        {
            IamUser user => Complete(user, declared, stored as IamUser),
            IamRole role => Bind(role, stored as IamRole),
            _ => identity,
        };
    }

    /// <summary>A changed document becomes the default version, and the oldest version makes room for it.</summary>
    private ManagedPolicy Revise(ManagedPolicy policy, ManagedPolicy? stored)
    {
        IReadOnlyList<PolicyVersion> versions = stored?.Versions ?? [];
        int number = stored?.LastVersion ?? 0;
        if (stored?.Document?.Text != policy.Document!.Text)
        {
            var version = new PolicyVersion(++number, policy.Document, now);
            versions = [.. versions.TakeLast(EntityRules.VersionsMax - 1), version];
        }

        return policy with { Versions = versions, DefaultVersion = number, LastVersion = number };
    }

    /// <summary>The user keeps the keys that were created for it through the API, and stays disabled.</summary>
    private IamUser Complete(IamUser user, DeclaredEntity declared, IamUser? stored)
    {
        string[] keys = [.. declared.Keys.Select(key => key.AccessKey).Order(StringComparer.Ordinal)];
        IEnumerable<string> kept = stored?.AccessKeys.Except(stored.FileKeys.Except(keys))
            .Where(key => keys.Contains(key) || !DeletedKeys.Contains(key)) ?? [];
        return user with
        {
            GroupIds = [.. declared.Groups.Select(FindGroup).Distinct().Order(StringComparer.Ordinal)],
            AccessKeys = [.. kept.Union(keys)],
            FileKeys = keys,
            IsDisabled = stored?.IsDisabled,
        };
    }

    /// <summary>While the policy is unchanged, a principal outside the file stays bound to its old id.</summary>
    private IamRole Bind(IamRole role, IamRole? stored) => role with
    {
        TrustedIds = TrustBinding.Bind(
            role.Trust,
            directory,
            arn => _idByArn.GetValueOrDefault(arn)
                ?? (stored?.Trust.Text == role.Trust.Text ? stored.TrustedIds.GetValueOrDefault(arn) : null)
                ?? TrustBinding.FindId(arn, edit.Account, directory),
            stored?.Trust.Text == role.Trust.Text ? stored.TrustedIds : null),
    };

    /// <summary>
    /// A bare name means the file's own policy or a built-in one. Otherwise a user who may only create policies could
    /// have the file attach its own under a built-in name.
    /// </summary>
    private string FindPolicy(DeclaredName name) => Require(
        name,
        EntityKind.Policy,
        edit.Account.FindByArn<ManagedPolicy>(name.Text)
            ?? (edit.Account.Find<ManagedPolicy>(name.Text) is { } own && own.Source == source ? own : null)
            ?? BuiltInPolicies.Find(name.Text));

    private string FindGroup(DeclaredName name) =>
        Require(name, EntityKind.Group, edit.Account.Find<IamGroup>(name.Text));

    private string Require(DeclaredName name, EntityKind kind, IamEntity? found) =>
        found is null || _leaving.ContainsKey(found.Id)
            ? throw new AccessFileException(name.Line, $"there is no {kind.Word} '{IamErrors.Quote(name.Text)}'")
            : found.Id;
}
