using System.Collections.Concurrent;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Sts;
using Ambry.Metadata;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Iam;

/// <summary>
/// Applies changed settings to a gateway's accounts, access keys, session revocations and IAM entities, and keeps the
/// time at which these copies expire; see ADR 0050. A request that finds them expired brings them up to date, or fails
/// with <see cref="IOException"/>. Thread safe; <c>_applying</c> guards the position.
/// </summary>
internal sealed class AccessFollower(IKeyCache keys, SessionKeys sessions, TimeProvider time, ILogger logger)
{
    /// <summary>As long as a call to the metadata store may take by default.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _applying = new(1);
    private readonly ConcurrentDictionary<AccountCache, bool> _unread = new();
    private readonly long _origin = time.GetTimestamp();
    private volatile ISystemSettings? _settings;
    private ulong? _position;
    private long _expiry;
    private int _failures;

    /// <summary>In ticks of a monotonic clock.</summary>
    private long Now => time.GetElapsedTime(_origin).Ticks;

    private ISystemSettings Settings => _settings ?? throw new IOException("The settings have not been read yet.");

    /// <summary>Applies every change that this process knows of. One caller at a time.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask RefreshAsync(ISystemSettings settings, CancellationToken token)
    {
        _settings = settings;
        await _applying.WaitAsync(token);
        try
        {
            await ApplyAsync(token);
        }
        finally
        {
            _applying.Release();
        }

        // Tenants decide how long this takes, so other accounts' requests never wait for it.
        foreach (AccountCache account in _unread.Keys)
        {
            await TryReadAsync(account, token);
        }
    }

    /// <summary>Returns when accounts, access keys and session revocations may decide a request.</summary>
    public ValueTask RequireAsync(CancellationToken token) =>
        Now < Volatile.Read(ref _expiry) ? default : CatchUpAsync(token);

    /// <inheritdoc cref="IKeyCache.IsBlocked"/>
    public bool IsBlocked(string accessKey) => keys.IsBlocked(accessKey);

    /// <summary>Call after <see cref="RequireAsync"/>. Returns when the account's IAM entities may decide.</summary>
    /// <param name="accountId">The canonical id; null or an unknown one requires nothing.</param>
    public async ValueTask RequireAccountAsync(string? accountId, CancellationToken token)
    {
        if (accountId is not null && keys.Iam.FindCache(accountId) is { Expiry: not long.MaxValue } account
            && Now >= account.Expiry)
        {
            await account.ReadAsync(Settings, token);
        }
    }

    /// <summary>Returns when all that decides on a long-lived key may do so. A configured key needs nothing.</summary>
    public async ValueTask RequireKeyAsync(string accessKey, CancellationToken token)
    {
        if (keys.IsConfigured(accessKey))
        {
            return;
        }

        await RequireAsync(token);
        if (keys.FindRecord(accessKey) is { IamUserId: not null } record)
        {
            await RequireAccountAsync(record.UserId ?? keys.Iam.Root.Id, token);
        }
    }

    /// <summary>Applies every acknowledged change to a long-lived key and to its IAM user.</summary>
    /// <param name="readAccountId">An account that the caller has just read.</param>
    public async ValueTask ReadKeyAsync(string accessKey, string readAccountId, CancellationToken token)
    {
        if (keys.IsConfigured(accessKey))
        {
            return;
        }

        // A refresh excludes all others, so a tenant's requests cause one only if the key has changed.
        string name = CredentialRecord.Prefix + accessKey;
        CredentialRecord? stored = await Settings.FindAsync(name, token) is { } setting
            ? CredentialRecord.TryParse(name, setting.Value)
            : null;
        if (stored?.Abridge() != keys.FindRecord(accessKey))
        {
            await keys.RefreshAsync(Settings, [name], token);
        }

        string accountId = stored?.UserId ?? keys.Iam.Root.Id;
        if (stored?.IamUserId is not null && accountId != readAccountId && keys.Iam.FindCache(accountId) is { } account)
        {
            await account.ReadAsync(Settings, token);
        }
    }

    /// <summary>Applies a change that this process has just stored, so that it holds for the next request.</summary>
    /// <param name="names">The settings of accounts, access keys, their blocks or sessions.</param>
    public async ValueTask ApplyOwnAsync(IReadOnlyList<string> names, CancellationToken token)
    {
        try
        {
            await ReadKeysAsync(names, token);
        }
        catch (IOException fault)
        {
            // The change is stored, and its response may hold the only copy of a secret. The next refresh applies
            // the change, or the copies expire.
            Log.OwnChangeUnread(logger, fault.Message);
        }
    }

    private static string[]? Below(IReadOnlyList<string>? names, params string[] prefixes) => names?
        .Where(name => prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal))).ToArray();

    /// <summary>Waiting requests share the outcome of one attempt, so they do not each wait for a timeout.</summary>
    private async ValueTask CatchUpAsync(CancellationToken token)
    {
        (long arrival, int failures) = (Now, Volatile.Read(ref _failures));
        if (!await _applying.WaitAsync(WaitMax, token))
        {
            throw Expired();
        }

        try
        {
            if (arrival >= _expiry)
            {
                if (failures != _failures)
                {
                    throw Expired();
                }

                await ApplyAsync(token);
            }
        }
        finally
        {
            _applying.Release();
        }

        static IOException Expired() => new("The cached access keys have expired and cannot be read again.");
    }

    private async ValueTask ApplyAsync(CancellationToken token)
    {
        try
        {
            long begun = Now;
            (SettingChanges changes, TimeSpan validFor) = await Settings.ReadChangesAsync(_position ?? 0, token);
            await ApplyAsync(_position is null ? null : changes.Names, token);
            _position = changes.Position;
            Volatile.Write(ref _expiry, begun + validFor.Ticks);
        }
        catch (IOException)
        {
            Interlocked.Increment(ref _failures);
            throw;
        }
    }

    private async ValueTask ReadKeysAsync(IReadOnlyList<string>? names, CancellationToken token)
    {
        if (Below(names, UserRecord.Prefix, CredentialRecord.Prefix, BlockedKeys.Prefix) is not [] and var keyNames)
        {
            await keys.RefreshAsync(Settings, keyNames, token);
        }

        if (Below(names, SessionState.SettingName) is not [])
        {
            await sessions.RefreshAsync(Settings, token);
        }
    }

    /// <param name="names">Null if any setting may have changed.</param>
    private async ValueTask ApplyAsync(IReadOnlyList<string>? names, CancellationToken token)
    {
        await ReadKeysAsync(names, token);

        // A changed account keeps the old expiry until it has been read.
        string[]? heads = Below(names, IamDirectory.Prefix);
        foreach (AccountCache account in await keys.Iam.FindChangedAsync(Settings, heads, token))
        {
            account.NoteChange(_expiry);
            _unread[account] = true;
        }
    }

    private async ValueTask TryReadAsync(AccountCache account, CancellationToken token)
    {
        _unread.TryRemove(account, out _);
        try
        {
            if (account.Expiry != long.MaxValue)
            {
                await account.ReadAsync(Settings, token);
            }
        }
        catch (IOException fault)
        {
            _unread[account] = true;
            Log.AccountUnreadable(logger, account.Current.Owner.Id, fault.Message);
        }
    }
}
