using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Text;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.S3.Auth;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Credentials;

/// <summary>
/// Caches S3 access keys and their owners: this process's root keys, and the keys and users last read from the
/// settings. The cost of a refresh depends only on the number of changes. Thread safe.
/// </summary>
internal sealed class CredentialCache : ICredentialStore
{
    private readonly string _ownerId;
    private readonly string _displayName;
    private readonly SecretSeal _seal;
    private readonly ILogger _logger;
    private readonly ConcurrentDictionary<string, bool> _toldOf = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, S3Credential> _credentials = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, S3Owner> _owners = new(StringComparer.Ordinal);

    // Serialises refreshes. Otherwise a stale read could restore a key that was just disabled.
    private readonly SemaphoreSlim _refreshing = new(1);

    // By access key, disabled ones and those of unknown users too; guarded by _refreshing.
    private readonly Dictionary<string, CredentialRecord> _records = new(StringComparer.Ordinal);

    private volatile FrozenDictionary<string, S3Credential> _roots = FrozenDictionary<string, S3Credential>.Empty;

    public CredentialCache(
        RootCredentials root, string ownerId, string displayName, SecretSeal seal, ILogger logger)
    {
        (_ownerId, _displayName, _seal, _logger) = (ownerId, displayName, seal, logger);
        UseRoot(root);
    }

    /// <inheritdoc/>
    public ValueTask<S3Credential?> FindAsync(string accessKey, string? sessionToken, CancellationToken token) =>
        ValueTask.FromResult(Find(accessKey));

    /// <summary>From memory; null when there is no such key, or it is disabled.</summary>
    public S3Credential? Find(string accessKey) =>
        _roots.GetValueOrDefault(accessKey) ?? _credentials.GetValueOrDefault(accessKey);

    /// <inheritdoc/>
    public S3Owner? FindOwner(string id) => _owners.GetValueOrDefault(id);

    /// <summary>Replaces all root keys atomically.</summary>
    public void UseRoot(RootCredentials root) => _roots = root.Former
        .Where(pair => pair.Key != root.AccessKey)
        .Append(KeyValuePair.Create(root.AccessKey, root.SecretKey))
        .Select(pair => Open(pair.Key, pair.Value, _ownerId, _displayName))
        .ToFrozenDictionary(key => key.AccessKey, StringComparer.Ordinal);

    /// <summary>Reloads keys and users from the settings.</summary>
    /// <param name="names">The setting names of keys and users; null for all.</param>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask RefreshAsync(
        ISystemSettings settings, IReadOnlyCollection<string>? names, CancellationToken token)
    {
        await _refreshing.WaitAsync(token);
        try
        {
            Take(names is null ? await ReadAllAsync(settings, token) : await ReadAsync(settings, names, token));
        }
        finally
        {
            _refreshing.Release();
        }
    }

    private static async ValueTask<Dictionary<string, Setting?>> ReadAsync(
        ISystemSettings settings, IReadOnlyCollection<string> names, CancellationToken token)
    {
        var found = new Dictionary<string, Setting?>(StringComparer.Ordinal);
        foreach (string name in names)
        {
            found[name] = await settings.FindAsync(name, token);
        }

        return found;
    }

    /// <summary>Cached names that are no longer in the settings map to null.</summary>
    private async ValueTask<Dictionary<string, Setting?>> ReadAllAsync(
        ISystemSettings settings, CancellationToken token)
    {
        var found = _owners.Keys.Select(id => UserRecord.Prefix + id)
            .Concat(_records.Keys.Select(key => CredentialRecord.Prefix + key))
            .ToDictionary(name => name, _ => (Setting?)null, StringComparer.Ordinal);
        foreach (string prefix in (string[])[UserRecord.Prefix, CredentialRecord.Prefix])
        {
            foreach (Setting setting in await settings.ListAsync(prefix, token))
            {
                found[setting.Name] = setting;
            }
        }

        return found;
    }

    private void Take(Dictionary<string, Setting?> changes)
    {
        var changedUsers = new HashSet<string>(StringComparer.Ordinal);
        var changedKeys = new HashSet<string>(StringComparer.Ordinal);
        foreach ((string name, Setting? setting) in changes)
        {
            if (name.StartsWith(UserRecord.Prefix, StringComparison.Ordinal))
            {
                TakeUser(name[UserRecord.Prefix.Length..], setting);
                changedUsers.Add(name[UserRecord.Prefix.Length..]);
            }
            else
            {
                TakeRecord(name[CredentialRecord.Prefix.Length..], setting);
                changedKeys.Add(name[CredentialRecord.Prefix.Length..]);
            }
        }

        if (changedUsers.Count > 0)
        {
            changedKeys.UnionWith(_records.Values
                .Where(record => record.UserId is { } id && changedUsers.Contains(id))
                .Select(record => record.AccessKey));
        }

        foreach (string accessKey in changedKeys)
        {
            if (_records.TryGetValue(accessKey, out CredentialRecord? record)
                && record.IsEnabled && TryOpen(record) is { } credential)
            {
                _credentials[accessKey] = credential;
            }
            else
            {
                _credentials.TryRemove(accessKey, out _);
            }
        }
    }

    private void TakeUser(string id, Setting? setting)
    {
        if (setting is not null && UserRecord.TryParse(setting.Name, setting.Value) is { } user)
        {
            _owners[id] = new S3Owner(user.Id, user.Name, user.AccountId);
            return;
        }

        _owners.TryRemove(id, out _);
        NoteUnreadable(setting);
    }

    private void TakeRecord(string accessKey, Setting? setting)
    {
        if (setting is not null && CredentialRecord.TryParse(setting.Name, setting.Value) is { } record)
        {
            _records[accessKey] = record;
            return;
        }

        _records.Remove(accessKey);
        NoteUnreadable(setting);
    }

    private void NoteUnreadable(Setting? setting)
    {
        if (setting is not null)
        {
            Log.CredentialUnreadable(_logger, setting.Name);
        }
    }

    /// <summary>Null for a key whose user was deleted, or whose secret this process cannot unseal.</summary>
    private S3Credential? TryOpen(CredentialRecord record)
    {
        if (_seal.TryOpen(record) is not { } secret)
        {
            if (_toldOf.TryAdd(record.SealedSecret!, true))
            {
                Log.SecretSealed(_logger, record.AccessKey, KeyRing.IdOf(record.SealedSecret!));
            }

            return null;
        }

        if (record.UserId is null)
        {
            return Open(record.AccessKey, secret, _ownerId, _displayName);
        }

        return _owners.TryGetValue(record.UserId, out S3Owner? owner)
            ? Open(record.AccessKey, secret, owner.Id, owner.DisplayName)
            : null;
    }

    private S3Credential Open(string accessKey, string secret, string ownerId, string displayName)
    {
        if (secret.Length < NewCredential.SecretKeyLengthMin && _toldOf.TryAdd(accessKey, true))
        {
            Log.SecretShort(_logger, accessKey, NewCredential.SecretKeyLengthMin);
        }

        return new S3Credential(accessKey, Encoding.UTF8.GetBytes(secret), ownerId, displayName);
    }
}
