using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Metadata;

namespace Ambry.Identity.Iam.Storage;

/// <summary>
/// Reads and commits the transactions of one account on single-setting conditional writes; see ADR 0018. Failures of
/// the metadata store throw <see cref="IOException"/>. Stateless; thread safe.
/// </summary>
internal sealed class AccountLog(ISystemSettings settings, Account owner)
{
    /// <summary>A round of reading is shorter than a transaction, so readers catch up in a few rounds.</summary>
    private const int RoundsMax = 32;

    /// <summary>Concurrent writes share a sync of the log.</summary>
    private const int WritesInFlight = 32;

    private readonly string _head = IamCodec.HeadOf(owner);
    private readonly string _entities = IamCodec.EntitiesOf(owner);

    /// <summary>Returns the state after the latest transaction, reading only what changed since a known one.</summary>
    public async ValueTask<AccountState> ReadAsync(AccountState known, CancellationToken token)
    {
        IamAccount account = known.Account;
        var changes = new Dictionary<string, IamEntity?>(StringComparer.Ordinal);
        for (int round = 0; round < RoundsMax; round++)
        {
            Setting? stored = await settings.FindAsync(_head, token);
            if ((stored?.Version ?? 0) == known.Version)
            {
                return changes.Count == 0 && round == 0 ? known : known with { Account = account.With(changes) };
            }

            if (stored is null || IamCodec.TryRead<IamHead>(stored.Value) is not { } head)
            {
                var empty = new IamAccount(owner);
                return stored is null ? new(empty, IamHead.None, 0) : new(empty, Head: null, stored.Version);
            }

            if (known.Head is not null && head.FindMissed(known.Head.Sequence) is { } missed)
            {
                await ReadEntitiesAsync(missed, changes, token);
            }
            else
            {
                (account, changes) = (new IamAccount(owner), await ReadAllAsync(token));
            }

            foreach ((string id, JsonElement? entity) in head.Writes)
            {
                changes[id] = IamCodec.TryRead(entity);
            }

            // The entities just read may be newer than this head. The next round finds out.
            known = known with { Head = head, Version = stored.Version };
        }

        throw new IOException("The account's IAM entities change faster than this process can read them.");
    }

    /// <summary>Commits a transaction on a state. Returns null, without any effect, if another came first.</summary>
    /// <exception cref="Query.QueryException">The transaction is too large.</exception>
    public async ValueTask<AccountState?> TryCommitAsync(AccountState state, IamEdit edit, CancellationToken token)
    {
        IamHead previous = state.Head ?? throw new IOException("A newer release wrote the account's IAM entities.");
        IamHead head = previous.Next(edit.Changes.ToDictionary(
            change => change.Key, change => IamCodec.ToElement(change.Value)));
        byte[] value = IamCodec.Write(head);
        if (value.Length > ISystemSettings.MaxValueBytes)
        {
            throw IamErrors.LimitExceeded($"One change has at most {ISystemSettings.MaxValueBytes} bytes.");
        }

        // The new head replaces the only copy of writes that an interrupted process left unapplied.
        await ApplyAsync(previous, token);

        // A reservation lets every later write be conditional on an existing setting, so that a delayed write cannot
        // bring back a removed entity.
        string[] created = [.. edit.Changes.Keys.Where(id => state.Account.FindById<IamEntity>(id) is null)];
        byte[] reservation = IamCodec.Write(new StoredEntity(0));
        await ForEachAsync(
            created, async (id, stop) => Require(await settings.PutAsync(_entities + id, reservation, 0, stop)), token);
        SettingResult committed = await settings.PutAsync(_head, value, state.Version, token);
        if (committed.Error == MetadataError.PreconditionFailed)
        {
            await ForEachAsync(created, DeleteAsync, token);
            return null;
        }

        Require(committed);
        return new AccountState(edit.Account, head, committed.Version);
    }

    /// <summary>Copies a committed transaction to the entities' settings. Any process may repeat this.</summary>
    public Task ApplyAsync(IamHead head, CancellationToken token) =>
        ForEachAsync(head.Writes.Keys, (id, stop) => ApplyAsync(id, head, stop), token);

    /// <summary>Removes everything. Without the head, the entities are already gone for every reader.</summary>
    public async Task PurgeAsync(CancellationToken token)
    {
        Require(await settings.DeleteAsync(_head, expectedVersion: null, token));
        IReadOnlyList<Setting> all = await settings.ListAsync(_entities, token);
        await ForEachAsync(all.Select(setting => setting.Name[_entities.Length..]), DeleteAsync, token);
    }

    private static void Require(SettingResult result)
    {
        if (result.Error == MetadataError.TooLarge)
        {
            throw IamErrors.LimitExceeded("The metadata store has no room for more settings.");
        }

        if (result.Error != MetadataError.None)
        {
            throw new IOException($"The metadata store cannot store the change just now ({result.Error}).");
        }
    }

    private static Task ForEachAsync(
        IEnumerable<string> ids, Func<string, CancellationToken, ValueTask> act, CancellationToken token) =>
        Parallel.ForEachAsync(
            ids, new ParallelOptions { MaxDegreeOfParallelism = WritesInFlight, CancellationToken = token }, act);

    private static IamEntity? EntityOf(Setting? setting) =>
        setting is null ? null : IamCodec.TryRead(IamCodec.TryRead<StoredEntity>(setting.Value)?.Entity);

    private async ValueTask ApplyAsync(string id, IamHead head, CancellationToken token)
    {
        if (await settings.FindAsync(_entities + id, token) is not { } present
            || IamCodec.TryRead<StoredEntity>(present.Value)?.Sequence >= head.Sequence)
        {
            return;
        }

        SettingResult result = head.Writes[id] is { } entity
            ? await settings.PutAsync(
                present.Name, IamCodec.Write(new StoredEntity(head.Sequence, entity)), present.Version, token)
            : await settings.DeleteAsync(present.Name, present.Version, token);

        // A failed precondition means that another process applied the same write.
        if (result.Error != MetadataError.PreconditionFailed)
        {
            Require(result);
        }
    }

    private async ValueTask DeleteAsync(string id, CancellationToken token) =>
        Require(await settings.DeleteAsync(_entities + id, expectedVersion: null, token));

    private async ValueTask ReadEntitiesAsync(
        IEnumerable<string> ids, Dictionary<string, IamEntity?> changes, CancellationToken token)
    {
        foreach (string id in ids)
        {
            changes[id] = EntityOf(await settings.FindAsync(_entities + id, token));
        }
    }

    private async ValueTask<Dictionary<string, IamEntity?>> ReadAllAsync(CancellationToken token) =>
        (await settings.ListAsync(_entities, token)).ToDictionary(
            setting => setting.Name[_entities.Length..], EntityOf, StringComparer.Ordinal);
}

/// <summary>An account's entities after one transaction.</summary>
/// <param name="Head">Null if this release cannot read it; the account is then empty and cannot change.</param>
/// <param name="Version">The version of the head's setting; 0 if there is none.</param>
internal sealed record AccountState(IamAccount Account, IamHead? Head, ulong Version);
