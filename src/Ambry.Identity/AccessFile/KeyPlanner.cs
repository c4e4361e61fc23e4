using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Metadata;

namespace Ambry.Identity.AccessFile;

/// <summary>
/// Brings the records of the file's access keys in line with one account's transaction. A record signs nothing unless
/// its user lists it, so the records are written after the transaction, and a repetition completes them. Stateless.
/// </summary>
internal sealed class KeyPlanner(IamServices services, string source)
{
    private const string Kind = "access key";

    /// <summary>Finds the keys that the API created for the file's users and that have no record any more.</summary>
    public async ValueTask<HashSet<string>> FindDeletedAsync(IamAccount account, CancellationToken token)
    {
        HashSet<string> deleted = [];
        foreach (IamUser user in account.List<IamUser>().Where(user => user.Source == source))
        {
            foreach (string accessKey in user.AccessKeys.Except(user.FileKeys))
            {
                if (await FindAsync(accessKey, token) is (_, 0))
                {
                    deleted.Add(accessKey);
                }
            }
        }

        return deleted;
    }

    /// <exception cref="AccessFileException">A declared key belongs to somebody else, or cannot be sealed.</exception>
    public async ValueTask<List<KeyWrite>> PlanAsync(
        IamEdit edit, IReadOnlyList<DeclaredEntity> declared, CancellationToken token)
    {
        List<KeyWrite> writes = [];
        foreach (DeclaredEntity entity in declared)
        {
            foreach (DeclaredKey key in entity.Keys)
            {
                if (await PlanAsync(edit, edit.Account.Find<IamUser>(entity.Entity.Name)!, key, token) is { } write)
                {
                    writes.Add(write);
                }
            }
        }

        HashSet<string> wanted = [.. declared.SelectMany(entity => entity.Keys).Select(key => key.AccessKey)];
        foreach (IamUser old in edit.Changes.Keys.Select(edit.Before.FindById<IamUser>).OfType<IamUser>())
        {
            IEnumerable<string> gone = old.AccessKeys.Except(edit.Account.FindById<IamUser>(old.Id)?.AccessKeys ?? []);
            foreach (string accessKey in gone.Where(key => !wanted.Contains(key)))
            {
                if (await FindAsync(accessKey, token) is ({ } record, var version) && record.IamUserId == old.Id)
                {
                    FileChange change = Describe(edit, FileChange.Delete, accessKey, $"- user {old.Name}");
                    writes.Add(new KeyWrite(change, version));
                }
            }
        }

        return writes;
    }

    /// <exception cref="IOException">A record was not written; planning and applying again continues.</exception>
    public async ValueTask ApplyAsync(IReadOnlyList<KeyWrite> writes, CancellationToken token)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = token };
        await Parallel.ForEachAsync(writes, options, async (write, stop) =>
        {
            string name = CredentialRecord.Prefix + write.Change.Name;
            SettingResult result = write.Record is { } record
                ? await services.Settings.PutAsync(name, record.ToJson(), write.Version, stop)
                : await services.Settings.DeleteAsync(name, write.Version, stop);
            if (ServiceResult.Of(result.Error).Fault is { } fault)
            {
                throw new IOException($"The access key {write.Change.Name} was not stored: {fault}.");
            }
        });
        await services.RefreshKeysAsync(writes.Select(write => write.Change.Name), token);
    }

    private static FileChange Describe(IamEdit edit, string verb, string accessKey, params string[] details) =>
        new(edit.Before.Owner.Name, verb, Kind, accessKey, details);

    private async ValueTask<KeyWrite?> PlanAsync(IamEdit edit, IamUser user, DeclaredKey key, CancellationToken token)
    {
        string? account = new UserKeys(services).UserIdOf(edit.Before.Owner);
        (CredentialRecord? old, ulong version) = await FindAsync(key.AccessKey, token);
        if (services.Keys.ConfiguredKeys.Contains(key.AccessKey)
            || (version != 0 && (old is null || old.UserId != account || !IsAvailable(edit.Before, old))))
        {
            throw new AccessFileException(key.Line, $"the access key {key.AccessKey} exists already outside this file");
        }

        // A key that moves to another user stays disabled: it may have leaked.
        bool wasEnabled = old?.IsEnabled ?? true;
        if (old?.IamUserId != user.Id)
        {
            old = null;
        }

        var wanted = new CredentialRecord(
            key.AccessKey,
            key.SecretKey,
            key.IsEnabled ?? wasEnabled,
            old?.CreatedAt ?? services.Time.GetUtcNow(),
            $"access file '{source}'")
        {
            UserId = account,
            IamUserId = user.Id,
        };
        string?[] details =
        [
            old is null ? $"+ user {user.Name}" : null,
            old is null || services.Seal.TryOpen(old) == key.SecretKey ? null : "+ another secret",
            wanted.IsEnabled == wasEnabled ? null : wanted.IsEnabled ? "+ enabled" : "+ disabled",
        ];
        if (details.All(detail => detail is null))
        {
            return null;
        }

        (CredentialRecord? stored, string? fault) = await services.Seal.CloseAsync(wanted, services.Settings, token);
        string verb = version == 0 ? FileChange.Create : FileChange.Update;
        return new KeyWrite(Describe(edit, verb, key.AccessKey, [.. details.OfType<string>()]), version)
        {
            Record = stored ?? throw new AccessFileException(key.Line, fault!),
        };
    }

    /// <summary>Whether the key is this file's, or is left over from an interruption and signs nothing.</summary>
    private bool IsAvailable(IamAccount account, CredentialRecord key) =>
        key is { IamUserId: { } id, Service: null }
        && (account.FindById<IamUser>(id) is not { } user || !user.AccessKeys.Contains(key.AccessKey)
            || (user.Source == source && user.FileKeys.Contains(key.AccessKey)));

    private async ValueTask<(CredentialRecord? Record, ulong Version)> FindAsync(
        string accessKey, CancellationToken token) =>
        await services.Settings.FindAsync(CredentialRecord.Prefix + accessKey, token) is { } setting
            ? (CredentialRecord.TryParse(setting.Name, setting.Value), setting.Version)
            : default;
}

/// <param name="Version">The version of the record that was planned on; 0 if there was none.</param>
internal sealed record KeyWrite(FileChange Change, ulong Version)
{
    /// <summary>Ready for storage; null deletes the key.</summary>
    public CredentialRecord? Record { get; init; }
}
