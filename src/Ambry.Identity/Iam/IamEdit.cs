using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam;

/// <summary>
/// Collects the changes of one transaction on one account, and checks each against AWS's rules. Faults throw
/// <see cref="QueryException"/>. Not thread safe.
/// </summary>
/// <param name="source">The access file that makes the changes; null for the API.</param>
internal sealed class IamEdit(IamAccount before, string? source = null)
{
    /// <summary>Every gateway holds all accounts in memory. Bucket documents have the same limit.</summary>
    public const long AccountBytesMax = 64 << 20;

    private readonly Dictionary<string, IamEntity?> _changes = new(StringComparer.Ordinal);

    /// <summary>The account without the changes.</summary>
    public IamAccount Before { get; } = before;

    /// <summary>The account with the changes so far.</summary>
    public IamAccount Account { get; private set; } = before;

    /// <summary>By id; null for a removed entity.</summary>
    public IReadOnlyDictionary<string, IamEntity?> Changes => _changes;

    /// <summary>Creates an entity, or replaces the one with its id. An equal entity is no change.</summary>
    public T Put<T>(T entity)
        where T : IamEntity
    {
        EntityRules.Check(entity);
        EntityKind kind = entity.Kind;
        if (Account.Find(kind, entity.Name) is { } namesake && namesake.Id != entity.Id)
        {
            throw IamErrors.AlreadyExists($"{kind.Title} with name {namesake.Name} already exists.");
        }

        IamEntity? old = Account.FindById<IamEntity>(entity.Id);
        if (old is null)
        {
            EntityRules.Limit(Account.Count(kind) + 1, kind.CountMax, $"{kind.Plural}PerAccount");
        }
        else if (old is not ManagedPolicy { IsBuiltIn: true } && IamCodec.AreEqual(old, entity))
        {
            return entity;
        }
        else
        {
            RequireOwn(old, isExempt: IamCodec.AreEqual(DeclaredPart(old), DeclaredPart(entity)));
        }

        IamCodec.CheckSize(entity);
        Set(entity.Id, entity);
        return entity;
    }

    /// <summary>Removes an entity that no other entity uses.</summary>
    public void Remove(IamEntity entity)
    {
        RequireOwn(entity, isExempt: false);
        if (Account.ListReferrers(entity.Id).FirstOrDefault() is { } referrer)
        {
            throw IamErrors.DeleteConflict(
                $"Cannot delete {entity.Kind.Word} {entity.Name}: {referrer.Kind.Word} {referrer.Label} "
                + (entity is IamGroup ? "is a member." : "has it attached or as its permissions boundary."));
        }

        Set(entity.Id, null);
    }

    /// <summary>A user that a file manages can still get further keys, and be disabled.</summary>
    private static IamEntity DeclaredPart(IamEntity entity) =>
        entity is IamUser user ? user with { AccessKeys = [], IsDisabled = null } : entity;

    private void RequireOwn(IamEntity entity, bool isExempt)
    {
        if (entity is ManagedPolicy { IsBuiltIn: true })
        {
            throw new QueryException(QueryErrors.AccessDenied, $"Cannot modify the AWS managed policy {entity.Name}.");
        }

        if (entity.Source != source && !isExempt)
        {
            throw IamErrors.Unmodifiable(
                $"The {entity.Kind.Word} {entity.Name} is managed by the access file '{entity.Source}'. "
                + "Change it there.");
        }
    }

    private void Set(string id, IamEntity? entity)
    {
        IamAccount next = Account.With([KeyValuePair.Create(id, entity)]);
        if (next.Bytes > Math.Max(AccountBytesMax, Account.Bytes))
        {
            throw IamErrors.LimitExceeded($"The IAM entities of an account have at most {AccountBytesMax} bytes.");
        }

        (_changes[id], Account) = (entity, next);
    }
}
