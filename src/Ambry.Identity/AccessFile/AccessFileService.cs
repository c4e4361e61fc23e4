using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;

namespace Ambry.Identity.AccessFile;

/// <summary>
/// Compares an access file with the stored entities and applies it. Faults of the file throw
/// <see cref="AccessFileException"/>; an unavailable metadata store throws <see cref="IOException"/>, after which
/// applying again completes the work. Thread safe.
/// </summary>
internal sealed class AccessFileService(IamServices services)
{
    /// <summary>Returns the changes that <see cref="ApplyAsync"/> would make now.</summary>
    public async ValueTask<List<FileChange>> PlanAsync(AccessFileContent file, CancellationToken token)
    {
        List<FileChange> changes = [];
        foreach ((string id, IReadOnlyList<DeclaredEntity> declared) in await ResolveAsync(file, token))
        {
            var edit = new IamEdit(await services.Store.ReadAsync(id, token), file.Name);
            changes.AddRange((await PlanAsync(edit, file.Name, declared, token)).Changes);
        }

        return changes;
    }

    /// <summary>Plans every account before it changes the first. Each account changes in one transaction.</summary>
    public async ValueTask<List<FileChange>> ApplyAsync(AccessFileContent file, CancellationToken token)
    {
        List<FileChange> changes = [];
        if ((await PlanAsync(file, token)).Count == 0)
        {
            return changes;
        }

        foreach ((string id, IReadOnlyList<DeclaredEntity> declared) in await ResolveAsync(file, token))
        {
            AccountPlan plan = await CommitAsync(id, file.Name, declared, token);
            string number = services.Store.Directory.FindAccount(id)?.Owner.Number ?? id;
            foreach (FileChange change in plan.Changes)
            {
                Log.FileChanged(services.Audit, file.Name, number, change.Verb, change.Kind, change.Name);
                changes.Add(change);
            }

            await new KeyPlanner(services, file.Name).ApplyAsync(plan.Keys, token);
        }

        return changes;
    }

    private async ValueTask<AccountPlan> CommitAsync(
        string id, string source, IReadOnlyList<DeclaredEntity> declared, CancellationToken token)
    {
        try
        {
            return await services.Store.ChangeAsync(
                id, source, edit => PlanAsync(edit, source, declared, token), token);
        }
        catch (QueryException fault)
        {
            throw fault.Error == QueryErrors.ConcurrentModification
                ? new IOException(fault.Message)
                : new AccessFileException(0, fault.Message);
        }
    }

    private async ValueTask<AccountPlan> PlanAsync(
        IamEdit edit, string source, IReadOnlyList<DeclaredEntity> declared, CancellationToken token)
    {
        var keyPlanner = new KeyPlanner(services, source);
        new EntityPlanner(edit, source, services.Store.Directory, services.Time.GetUtcNow())
        {
            DeletedKeys = await keyPlanner.FindDeletedAsync(edit.Before, token),
        }.Plan(declared);
        List<KeyWrite> keys = await keyPlanner.PlanAsync(edit, declared, token);
        return new AccountPlan([.. EntityDiff.Of(edit), .. keys.Select(write => write.Change)], keys);
    }

    /// <summary>The declarations by account id. An account that has left the file comes with none.</summary>
    private async ValueTask<OrderedDictionary<string, IReadOnlyList<DeclaredEntity>>> ResolveAsync(
        AccessFileContent file, CancellationToken token)
    {
        await services.Store.Directory.RefreshAsync(services.Settings, names: null, token);
        var accounts = new OrderedDictionary<string, IReadOnlyList<DeclaredEntity>>(StringComparer.Ordinal);
        foreach (DeclaredAccount declared in file.Accounts)
        {
            Account account = await services.FindAccountAsync(declared.Name, token) ?? throw new AccessFileException(
                declared.Line, $"there is no account '{IamErrors.Quote(declared.Name)}'; see 'ambryctl user add'");
            accounts[account.Id] = accounts.GetValueOrDefault(account.Id) is null or []
                ? declared.Entities
                : throw new AccessFileException(declared.Line, $"the account '{declared.Name}' appears twice");
        }

        foreach (IamAccount account in services.Store.Directory.Accounts)
        {
            if (account.All.Any(entity => entity.Source == file.Name))
            {
                accounts.TryAdd(account.Owner.Id, []);
            }
        }

        return accounts;
    }

    private sealed record AccountPlan(IReadOnlyList<FileChange> Changes, IReadOnlyList<KeyWrite> Keys);
}
