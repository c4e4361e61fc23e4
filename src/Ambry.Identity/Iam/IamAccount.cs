using System.Collections.Concurrent;
using System.Collections.Immutable;
using Ambry.Access;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.People;

namespace Ambry.Identity.Iam;

/// <summary>
/// The IAM entities of one account at one moment. Immutable; a changed copy shares everything that did not change, so
/// a change and a look-up take logarithmic time.
/// </summary>
internal sealed class IamAccount
{
    private static readonly ImmutableSortedSet<string> NoNames =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private readonly ImmutableDictionary<string, IamEntity> _byId;
    private readonly ImmutableDictionary<string, IamEntity> _byKey;
    private readonly ImmutableSortedSet<string> _keys;

    // By the id of a group or policy: the keys of the entities that use it.
    private readonly ImmutableDictionary<string, ImmutableSortedSet<string>> _referrers;

    private ConcurrentDictionary<string, Principal>? _principals;

    public IamAccount(Account owner)
        : this(owner, [], [], NoNames, [])
    {
    }

    private IamAccount(
        Account owner,
        ImmutableDictionary<string, IamEntity> byId,
        ImmutableDictionary<string, IamEntity> byKey,
        ImmutableSortedSet<string> keys,
        ImmutableDictionary<string, ImmutableSortedSet<string>> referrers)
    {
        (Owner, _byId, _byKey, _keys, _referrers) = (owner, byId, byKey, keys, referrers);
    }

    public Account Owner { get; }

    /// <summary>Identifies this instance in caches without keeping its entities in memory.</summary>
    public object Stamp { get; } = new();

    /// <summary>The stored size of all entities.</summary>
    public long Bytes { get; private init; }

    /// <summary>The part of <see cref="Bytes"/> that external users take.</summary>
    public long ExternalBytes { get; private init; }

    /// <summary>In no particular order, without the built-in policies.</summary>
    public IEnumerable<IamEntity> All => _byId.Values;

    public ExternalIndex Externals => field ??= new ExternalIndex(this);

    /// <summary>The sort key of an entity, which lists use as their marker.</summary>
    public static string KeyOf(IamEntity entity) => KeyOf(entity.Kind, entity.Name);

    /// <summary>Also finds the built-in policies.</summary>
    public T? FindById<T>(string id)
        where T : IamEntity => (_byId.GetValueOrDefault(id) ?? BuiltInPolicies.FindById(id)) as T;

    public T? Find<T>(string name)
        where T : IamEntity => (T?)Find(EntityKind.Of<T>(), name);

    public IamEntity? Find(EntityKind kind, string name) => _byKey.GetValueOrDefault(KeyOf(kind, name));

    /// <summary>Finds an entity of this account or a built-in policy. The path must match.</summary>
    public T? FindByArn<T>(string arn)
        where T : IamEntity
    {
        if (IamArn.TryParse(arn) is not { } parsed)
        {
            return null;
        }

        IamEntity? found = parsed.Account == Owner.Number ? Find(parsed.Kind, parsed.Name)
            : parsed.Account == IamArn.BuiltInAccount && parsed.Kind == EntityKind.Policy
                ? BuiltInPolicies.Find(parsed.Name)
            : null;
        return found?.Path == parsed.Path ? found as T : null;
    }

    /// <summary>
    /// Finds a policy by its exact name, as MinIO does. Only one in MinIO's dialect overrides a built-in one. Otherwise
    /// a user who may only create IAM policies could have a script attach its own as "readonly".
    /// </summary>
    public ManagedPolicy? FindPolicy(string name)
    {
        ManagedPolicy? own = Find<ManagedPolicy>(name) is { } found && found.Name == name ? found : null;
        ManagedPolicy? builtIn = BuiltInPolicies.Find(name);
        return own is not { Document.IsMinio: true } && builtIn?.Name == name ? builtIn : own;
    }

    /// <summary>Finds an IAM user or an external user: the entities that can have access keys.</summary>
    public IamIdentity? FindUser(string id) => FindById<IamUser>(id) ?? (IamIdentity?)FindById<ExternalUser>(id);

    public string ArnOf(IamEntity entity) => entity is ManagedPolicy { IsBuiltIn: true }
        ? BuiltInPolicies.ArnPrefix + entity.Name
        : ArnOf(entity.Kind, entity.Path, entity.Name);

    public string ArnOf(EntityKind kind, string path, string name) =>
        $"arn:aws:iam::{Owner.Number}:{kind.Word}{path}{name}";

    public int Count(EntityKind kind) => IndexOf(_keys, kind.Word + "0") - IndexOf(_keys, kind.Word + "/");

    /// <summary>Lists the entities of a kind by name.</summary>
    /// <param name="from">The <see cref="KeyOf(IamEntity)"/> to start at.</param>
    public IEnumerable<T> List<T>(string from = "")
        where T : IamEntity
    {
        string first = KeyOf(EntityKind.Of<T>(), "");
        return Enumerate(_keys, string.CompareOrdinal(from, first) > 0 ? from : first)
            .TakeWhile(entity => entity is T).Cast<T>();
    }

    /// <summary>Lists a group's members, or the entities that have a policy attached or as their boundary.</summary>
    public IEnumerable<IamIdentity> ListReferrers(string id, string from = "") =>
        Enumerate(_referrers.GetValueOrDefault(id, NoNames), from).Cast<IamIdentity>();

    /// <summary>
    /// The compiled rights of a user or role. For a role this is a session without session policies, which a caller
    /// completes with the session's name.
    /// </summary>
    public Principal PrincipalOf(IamIdentity identity) => LazyInitializer.EnsureInitialized(ref _principals).GetOrAdd(
        identity.Id,
        static (_, state) => IamPrincipals.Create(state.Account, state.identity),
        (Account: this, identity));

    /// <param name="changes">By id; null removes an entity.</param>
    public IamAccount With(IReadOnlyCollection<KeyValuePair<string, IamEntity?>> changes)
    {
        var (byId, byKey, keys) = (_byId.ToBuilder(), _byKey.ToBuilder(), _keys.ToBuilder());
        var referrers = _referrers.ToBuilder();
        (long bytes, long external) = (Bytes, ExternalBytes);

        // Remove everything first: one entity may take another's name in the same step.
        foreach (IamEntity old in changes.Select(change => _byId.GetValueOrDefault(change.Key)).OfType<IamEntity>())
        {
            string key = KeyOf(old);
            int size = IamCodec.Write(old).Length;
            (bytes, external) = (bytes - size, external - (old is ExternalUser ? size : 0));
            _ = (byId.Remove(old.Id), byKey.Remove(key), keys.Remove(key));
            foreach (string id in old.References)
            {
                referrers[id] = referrers.GetValueOrDefault(id, NoNames).Remove(key);
            }

            referrers.RemoveRange(old.References.Where(id => referrers.GetValueOrDefault(id, NoNames).IsEmpty));
        }

        foreach (IamEntity entity in changes.Select(change => change.Value).OfType<IamEntity>())
        {
            string key = KeyOf(entity);
            int size = IamCodec.Write(entity).Length;
            (bytes, external) = (bytes + size, external + (entity is ExternalUser ? size : 0));
            (byId[entity.Id], byKey[key], _) = (entity, entity, keys.Add(key));
            foreach (string id in entity.References)
            {
                referrers[id] = referrers.GetValueOrDefault(id, NoNames).Add(key);
            }
        }

        return new(Owner, byId.ToImmutable(), byKey.ToImmutable(), keys.ToImmutable(), referrers.ToImmutable())
        {
            Bytes = bytes,
            ExternalBytes = external,
        };
    }

    private static string KeyOf(EntityKind kind, string name) => $"{kind.Word}/{name.ToLowerInvariant()}";

    private static int IndexOf(ImmutableSortedSet<string> keys, string key) =>
        keys.IndexOf(key) is var index && index < 0 ? ~index : index;

    private IEnumerable<IamEntity> Enumerate(ImmutableSortedSet<string> keys, string from)
    {
        for (int i = IndexOf(keys, from); i < keys.Count; i++)
        {
            yield return _byKey[keys[i]];
        }
    }
}
