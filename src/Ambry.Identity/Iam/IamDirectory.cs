using System.Collections.Concurrent;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.People;
using Ambry.Metadata;

namespace Ambry.Identity.Iam;

/// <summary>
/// All accounts with their IAM entities, in memory. It follows the settings, and a refresh costs only what changed.
/// Thread safe; accounts are set and removed by one caller at a time.
/// </summary>
internal sealed class IamDirectory : IPrincipalDirectory
{
    /// <summary>The prefix of the settings to follow.</summary>
    public const string Prefix = IamCodec.HeadPrefix;

    private readonly ConcurrentDictionary<string, AccountCache> _byId = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, AccountCache> _byNumber = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _disabled = new(StringComparer.Ordinal);

    public IamDirectory(Account root)
    {
        Root = root;
        SetAccount(root);
    }

    public Account Root { get; }

    public OutdatedUsers Outdated { get; } = new();

    public IEnumerable<IamAccount> Accounts => _byId.Select(pair => pair.Value.Current);

    /// <param name="id">The canonical id, as in <see cref="Principal.Account"/>.</param>
    public IamAccount? FindAccount(string id) => FindCache(id)?.Current;

    public IamAccount? FindAccountByNumber(string number) => _byNumber.GetValueOrDefault(number)?.Current;

    /// <summary>Finds an account as an operator names it: by "root", its number, its id or its unique name.</summary>
    public IamAccount? FindNamedAccount(string name) =>
        FindAccountByNumber(name)
        ?? FindAccount(name == UserService.RootName ? Root.Id : name)
        ?? (Accounts.Where(account => account.Owner.Name == name).Take(2).ToArray() is [var only] ? only : null);

    /// <summary>Finds an entity by its ARN in any account.</summary>
    public (IamAccount Account, T Entity)? FindByArn<T>(string arn)
        where T : IamEntity =>
        IamArn.TryParse(arn) is { } parsed && FindAccountByNumber(parsed.Account) is { } account
        && account.FindByArn<T>(arn) is { } entity
            ? (account, entity)
            : null;

    /// <summary>Finds accounts, users, roles and their sessions; the cache of access keys adds the keys.</summary>
    public Principal? FindPrincipal(string name)
    {
        if (name.Split(':') is ["arn", _, "iam", "", var number, "root"])
        {
            return FindAccountByNumber(number)?.Owner.Principal;
        }

        if (SessionArn.TryParse(name) is { } session)
        {
            return FindAccountByNumber(session.Account) is { } found
                && found.Find<IamRole>(session.Role) is { } role && role.Name == session.Role
                    ? found.PrincipalOf(role) with { Arn = name, UniqueId = session.IdUnder(role.Id) }
                    : null;
        }

        if (name.StartsWith("arn:", StringComparison.Ordinal))
        {
            return FindByArn<IamIdentity>(name) is ({ } owner, { } identity and not IamGroup)
                ? owner.PrincipalOf(identity)
                : null;
        }

        // A bare name may be an access key, and so is no user here.
        return name.Contains('/') || name.Contains('#')
            ? PersonNames.Choose(this.FindPeople(name), name)?.Principal
            : FindNamedAccount(name)?.Owner.Principal;
    }

    public Policy? FindTrustPolicy(string roleArn) => FindByArn<IamRole>(roleArn)?.Entity.TrustPolicy;

    public IEnumerable<string> ListPrincipals() => Accounts
        .OrderBy(account => account.Owner.Number, StringComparer.Ordinal)
        .SelectMany(account => account.List<IamUser>().Concat<IamEntity>(account.List<IamRole>())
            .Concat(account.List<ExternalUser>())
            .Select(entity => account.ArnOf(entity))
            .Prepend(account.Owner.Principal.Arn!));

    /// <summary>Adds an account, or replaces an earlier one with its id. Its entities come with a refresh.</summary>
    public void SetAccount(Account account, bool isDisabled = false)
    {
        if (isDisabled)
        {
            _disabled[account.Id] = true;
        }

        if (FindAccount(account.Id)?.Owner.Scope != account.Scope)
        {
            RemoveCache(account.Id);
            var cache = new AccountCache(account);
            _byId[account.Id] = cache;
            _byNumber.TryAdd(account.Number, cache);
        }

        if (!isDisabled)
        {
            _disabled.TryRemove(account.Id, out _);
        }
    }

    public void RemoveAccount(string id)
    {
        RemoveCache(id);
        _disabled.TryRemove(id, out _);
    }

    /// <summary>See <see cref="UserRecord.IsDisabled"/>.</summary>
    public bool IsDisabled(string accountId) => _disabled.ContainsKey(accountId);

    /// <summary>Reads the transactions that this process has not seen.</summary>
    /// <param name="names">The changed settings below <see cref="Prefix"/>; null for all.</param>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask RefreshAsync(
        ISystemSettings settings, IReadOnlyCollection<string>? names, CancellationToken token)
    {
        foreach (AccountCache cache in await FindChangedAsync(settings, names, token))
        {
            await cache.ReadAsync(settings, token);
        }
    }

    internal AccountCache? FindCache(string id) => _byId.GetValueOrDefault(id);

    /// <summary>The accounts that <see cref="RefreshAsync"/> would read.</summary>
    internal async ValueTask<IEnumerable<AccountCache>> FindChangedAsync(
        ISystemSettings settings, IReadOnlyCollection<string>? names, CancellationToken token)
    {
        if (names is not null)
        {
            return names.Select(name => name[Prefix.Length..].Split('/')[0])
                .Select(id => FindCache(id == UserService.RootName ? Root.Id : id)).OfType<AccountCache>();
        }

        Dictionary<string, ulong> versions = (await settings.ListAsync(Prefix, token))
            .ToDictionary(setting => setting.Name, setting => setting.Version, StringComparer.Ordinal);
        return _byId.Values.Where(
            cache => cache.Version != versions.GetValueOrDefault(IamCodec.HeadOf(cache.Current.Owner)));
    }

    private void RemoveCache(string id)
    {
        if (_byId.TryRemove(id, out AccountCache? cache))
        {
            _byNumber.TryRemove(KeyValuePair.Create(cache.Current.Owner.Number, cache));
        }
    }
}
