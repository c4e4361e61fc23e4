using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>
/// One attempt of an IAM request on the caller's account. Permissions are checked on stored names, so another spelling
/// in the request evades no Deny, and before existence, so a denied caller learns nothing. Not thread safe.
/// </summary>
internal sealed class IamCall(QueryCall query, IamEdit edit)
{
    public const string BoundaryKey = "iam:PermissionsBoundary";

    /// <summary>The longest name that any action looks up.</summary>
    private const int NameLengthMax = 128;
    private const int ArnLengthMin = 20;
    private const int ArnLengthMax = 2048;

    public QueryCall Query => query;

    public QueryParameters Parameters => query.Parameters;

    public IamEdit Edit => edit;

    public IamAccount Account => edit.Account;

    /// <summary>The resources that the request concerns, for the audit line.</summary>
    public List<string> Targets { get; } = [];

    public string Name(string parameter, int lengthMax = NameLengthMax) =>
        Parameters.Required(parameter, 1, lengthMax, QueryPatterns.Name);

    /// <summary>As at AWS, a text that is no ARN and an ARN of something else have different codes.</summary>
    public string Arn(string parameter) => Parameters.Required(parameter, ArnLengthMin, ArnLengthMax) switch
    {
        var arn when IamArn.TryParse(arn) is not null => arn,
        var arn when IamArn.IsArn(arn) => throw IamErrors.InvalidInput($"ARN {IamErrors.Quote(arn)} is not valid."),
        var text => throw IamErrors.Validation($"Invalid ARN: {IamErrors.Quote(text)} could not be parsed."),
    };

    public string? Path(string parameter) => Parameters[parameter] is { } path ? EntityRules.CheckPath(path) : null;

    public PolicyDocument Document(string parameter, PolicyKind kind = PolicyKind.Identity) =>
        PolicyDocument.Parse(Parameters.Required(parameter, 1, Policy.TextLengthMax), kind);

    public IReadOnlyList<IamTag> Tags() => [.. Parameters.Tags().Select(tag => new IamTag(tag.Key, tag.Value))];

    public void Authorize(string arn, ConditionValues? keys = null, string? otherAction = null)
    {
        query.Authorize(arn, keys, otherAction);
        Targets.Add(arn);
    }

    /// <summary>Checks the permission with the entity's tags and boundary as condition keys.</summary>
    /// <param name="keys">Further keys. A boundary among them replaces the entity's.</param>
    public void Authorize(IamEntity entity, ConditionValues? keys = null, string? otherAction = null)
    {
        KeyValuePair<string, string>[] tags = [.. entity.Tags.Select(tag => KeyValuePair.Create(tag.Key, tag.Value))];
        keys = (keys ?? ConditionValues.Empty).WithTags("aws:ResourceTag/", tags).WithTags("iam:ResourceTag/", tags);
        if (keys.Find(new ConditionKey(BoundaryKey)).Count == 0 && BoundaryArnOf(entity) is { } boundary)
        {
            keys = keys.With(BoundaryKey, boundary);
        }

        Authorize(Account.ArnOf(entity), keys, otherAction);
    }

    /// <summary>Checks the permission to create an entity, and to tag it if it has tags.</summary>
    public void AuthorizeNew(IamEntity entity, ConditionValues? keys = null)
    {
        var tags = entity.Tags.ToDictionary(tag => tag.Key, tag => tag.Value);
        keys = (keys ?? ConditionValues.Empty).WithTags("aws:RequestTag/", tags).With("aws:TagKeys", [.. tags.Keys]);
        Authorize(Account.ArnOf(entity), keys);
        if (tags.Count > 0)
        {
            Authorize(Account.ArnOf(entity), keys, $"iam:Tag{entity.Kind.Title}");
        }
    }

    /// <summary>Checks the permission to list a kind, and returns the filter on paths.</summary>
    public Func<IamEntity, bool> AuthorizeList(EntityKind kind)
    {
        Authorize(Account.ArnOf(kind, PathPrefix(), ""));
        return PathFilter();
    }

    public Func<IamEntity, bool> PathFilter()
    {
        string prefix = PathPrefix();
        return entity => entity.Path.StartsWith(prefix, StringComparison.Ordinal);
    }

    /// <summary>Finds the entity in UserName, GroupName or RoleName, and checks the permission on it.</summary>
    public T Target<T>(ConditionValues? keys = null)
        where T : IamIdentity => (T)Target(EntityKind.Of<T>(), keys);

    public IamIdentity Target(EntityKind kind, ConditionValues? keys = null)
    {
        string name = Name($"{kind.Title}Name", TakesLongName(kind) ? NameLengthMax : kind.NameLengthMax);
        if (Account.Find(kind, name) is IamIdentity identity)
        {
            Authorize(identity, keys);
            return identity;
        }

        Authorize(Account.ArnOf(kind, "/", name), keys);
        throw Missing(kind, name);
    }

    /// <summary>Finds the user in UserName, or else the caller. Returns null for the account itself.</summary>
    public IamUser? TargetOrCaller()
    {
        Principal caller = query.Caller;
        if (Parameters["UserName"] is not null)
        {
            return Target<IamUser>();
        }

        if (caller.Kind == PrincipalKind.Account)
        {
            Authorize(caller.Arn!);
            return null;
        }

        IamUser user = caller.Kind != PrincipalKind.User
            ? throw IamErrors.Validation("Must specify userName when calling with non-User credentials")
            : Account.FindById<IamUser>(caller.UniqueId!) ?? throw Missing(EntityKind.User, caller.Name);
        Authorize(user);
        return user;
    }

    /// <summary>Finds the policy in PolicyArn, and checks the permission on it.</summary>
    public ManagedPolicy TargetPolicy(ConditionValues? keys = null)
    {
        PolicyReference policy = Refer("PolicyArn");
        if (policy.Found is { } found)
        {
            Authorize(found, keys);
        }
        else
        {
            Authorize(policy.Arn, keys);
        }

        return policy.Require();
    }

    /// <summary>Looks up a policy that the request names, without failing yet if it is missing.</summary>
    public PolicyReference Refer(string parameter)
    {
        string arn = Arn(parameter);
        ManagedPolicy? found = Account.FindByArn<ManagedPolicy>(arn);
        var reference = new PolicyReference(found is null ? arn : Account.ArnOf(found), found);
        Targets.Add(reference.Arn);
        return reference;
    }

    /// <summary>Checks the permission to create a user or role, and gives it the boundary of the request.</summary>
    public T Create<T>(T identity)
        where T : IamIdentity
    {
        PolicyReference? boundary = Parameters["PermissionsBoundary"] is null ? null : Refer("PermissionsBoundary");
        AuthorizeNew(identity, boundary?.AsKey(BoundaryKey));
        return (T)(identity with { BoundaryId = boundary?.Require().Id });
    }

    /// <summary>Renames or moves a user or group. The caller needs the permission on both ARNs.</summary>
    public void Move(IamIdentity identity)
    {
        EntityKind kind = identity.Kind;
        string parameter = $"New{kind.Title}Name";
        IamIdentity moved = identity with
        {
            Name = Parameters[parameter] is null ? identity.Name : Name(parameter, kind.NameLengthMax),
            Path = Path("NewPath") ?? identity.Path,
        };
        Authorize(moved);
        edit.Put(moved);
    }

    /// <summary>Deletes a user, group or role that has no policies.</summary>
    public void Delete(IamIdentity identity)
    {
        if (identity.Source is null && identity.AttachedPolicyIds.Count + identity.InlinePolicies.Count > 0)
        {
            throw IamErrors.DeleteConflict(identity.AttachedPolicyIds.Count > 0
                ? "Cannot delete entity, must detach all policies first."
                : "Cannot delete entity, must delete policies first.");
        }

        edit.Remove(identity);
    }

    public string? BoundaryArnOf(IamEntity entity) =>
        entity is IamIdentity { BoundaryId: { } id } ? IamPrincipals.FindManaged(Account, id).Name : null;

    public static QueryException Missing(EntityKind kind, string name) =>
        IamErrors.NoSuchEntity($"The {kind.Word} with name {name} cannot be found.");

    /// <summary>AWS's model allows 128 characters for an existing user, except beside a managed policy.</summary>
    private bool TakesLongName(EntityKind kind) =>
        kind == EntityKind.User && query.Action is not (
            "iam:AttachUserPolicy" or "iam:DetachUserPolicy" or "iam:ListAttachedUserPolicies"
            or "iam:PutUserPermissionsBoundary" or "iam:DeleteUserPermissionsBoundary");

    private string PathPrefix() => Parameters.Optional("PathPrefix", 1, 512) switch
    {
        null => "/",
        ['/', ..] prefix => prefix,
        _ => throw IamErrors.Validation("The path prefix must begin with /."),
    };
}

/// <summary>A managed policy that a request names.</summary>
/// <param name="Arn">The stored ARN if the policy exists, else the request's.</param>
internal sealed record PolicyReference(string Arn, ManagedPolicy? Found)
{
    public ConditionValues AsKey(string key) => ConditionValues.Empty.With(key, Arn);

    public ManagedPolicy Require() =>
        Found ?? throw IamErrors.NoSuchEntity($"Policy {IamErrors.Quote(Arn)} does not exist or is not attachable.");
}
