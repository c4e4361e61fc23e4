using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Import;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Collects the changes that let the root account follow a source. It admits one only for an entity or key that is new,
/// or still as an import of that source has left it, and reports the others. It applies IAM's rules to a copy of the
/// account, and stores nothing. Not thread safe.
/// </summary>
/// <param name="stored">All stored access keys, read before the account.</param>
internal sealed class AccountChanges(
    IamAccount account,
    IEnumerable<CredentialRecord> stored,
    AccountLedger ledger,
    AccountScope scope,
    IamServices iam,
    IImportReport report)
{
    private const string UserKey = "key";
    private const string Service = "service account";

    // Without the records that sign nothing, such as those of an interrupted import.
    private readonly Dictionary<string, CredentialRecord> _keys =
        stored.Where(key => !MinioUsers.IsLeftOver(key, account)).ToDictionary(key => key.AccessKey);

    public IamEdit Edit { get; } = new(account);

    /// <summary>Each is complete, and follows those that it depends on. A removed one has no next state.</summary>
    public List<(IamEntity? Present, IamEntity? Next)> Entities { get; } = [];

    public List<(CredentialRecord? Present, NewCredential Next)> Keys { get; } = [];

    public List<CredentialRecord> RevokedKeys { get; } = [];

    public static string Quote(string name) => $"'{IamErrors.Quote(name)}'";

    public CredentialRecord? FindKey(string accessKey) => iam.Keys.IsConfigured(accessKey)
        ? throw MinioErrors.Invalid("Its access key is a root key here.")
        : _keys.GetValueOrDefault(accessKey);

    /// <summary>Whether the entity stands for the source's, even if it was changed here.</summary>
    public bool IsImported(IamEntity entity) => ledger.Has(entity.Kind.Word, entity.Label)
        && (scope.Restores || !ledger.IsUnknown(entity.Kind.Word, entity.Label));

    /// <summary>Enters what a release without ledgers may have imported.</summary>
    public void SuspectSince(DateTimeOffset since)
    {
        foreach (IamEntity entity in account.All.Where(one => one.CreatedAt >= since && one.Source is null))
        {
            if (entity is IamGroup or ManagedPolicy || (entity is IamUser user && user.AccessKeys.Contains(user.Name)))
            {
                ledger.Suspect(entity.Kind.Word, entity.Name);
            }
        }

        foreach (CredentialRecord key in _keys.Values.Where(one => one.CreatedAt >= since && one.UserId is null))
        {
            if (key.Service is not null || ledger.Has(EntityKind.User.Word, key.AccessKey))
            {
                ledger.Suspect(key.Service is null ? UserKey : Service, key.AccessKey);
            }
        }
    }

    /// <summary>Returns whether the entity will be as wanted.</summary>
    public bool Follow(IamEntity? present, IamEntity wanted) => Follow(
        wanted.Kind.Word, wanted.Label, AccountLedger.StateOf(present), AccountLedger.StateOf(wanted), () =>
        {
            if (Edit.Account.Find(wanted.Kind, wanted.Name) is { } namesake && namesake.Name != wanted.Name)
            {
                throw MinioErrors.Invalid($"Its name differs only in case from {Quote(namesake.Name)}.");
            }

            Entities.Add((present, Edit.Put(wanted)));
        });

    /// <summary>Returns whether the key will be as wanted.</summary>
    /// <param name="check">Throws if the key must not be written.</param>
    public bool Follow(NewCredential wanted, Action? check = null)
    {
        CredentialRecord? present = FindKey(wanted.AccessKey!);
        (string here, string there) = (AccountLedger.StateOf(present, iam.Seal), AccountLedger.StateOf(wanted));
        return Follow(wanted.Service is null ? UserKey : Service, wanted.AccessKey!, here, there, () =>
        {
            check?.Invoke();
            Keys.Add((present, wanted));
        });
    }

    /// <summary>Removes the service accounts that the source no longer has.</summary>
    public void RevokeServices(IEnumerable<string> kept)
    {
        foreach (string name in ledger.NamesOf(Service).Except(kept))
        {
            CredentialRecord? key = _keys.GetValueOrDefault(name);
            Follow(Service, name, AccountLedger.StateOf(key, iam.Seal), AccountLedger.Absent, () => Revoke(key!));
        }
    }

    /// <summary>Removes the entities that the source no longer has, and a user's keys.</summary>
    public void Revoke<T>(IEnumerable<string> kept)
        where T : IamEntity
    {
        string kind = EntityKind.Of<T>().Word;
        Dictionary<string, T> present = account.List<T>().ToDictionary(entity => entity.Label);
        foreach (string name in ledger.NamesOf(kind).Except(kept))
        {
            // A group or policy grants nothing by itself, so one of unknown origin is simply forgotten.
            T? here =
                ledger.IsUnknown(kind, name) && typeof(T) != typeof(IamUser) ? null : present.GetValueOrDefault(name);
            try
            {
                if (Follow(kind, name, AccountLedger.StateOf(here), AccountLedger.Absent, () => Remove(here!))
                    && typeof(T) == typeof(IamUser))
                {
                    ledger.Settle(UserKey, name, AccountLedger.Absent);
                }
            }
            catch (QueryException fault)
            {
                report.Differ(Waivers.LocalChanges, $"The {kind} {Quote(name)} is gone at the source. {fault.Message}");
            }
        }
    }

    /// <summary>Whether an import has given the root this service account, with this secret.</summary>
    public bool IsOfRoot(string accessKey, string? secretKey) => ledger.Has(Service, accessKey)
        && _keys.GetValueOrDefault(accessKey) is { IamUserId: null, UserId: null } key
        && iam.Seal.TryOpen(key) == secretKey;

    /// <summary>
    /// Takes the rights from an imported entity whose state at the source is refused, because that state may be a
    /// revocation. The entity still follows the source. Returns whether it will be closed.
    /// </summary>
    public bool Close<T>(string name, Func<T, T> close)
        where T : IamEntity
    {
        if (account.FindExactly<T>(name) is not { } here || !ledger.Has(here.Kind.Word, name))
        {
            return false;
        }

        T closed = close(here);
        (string present, string next) = (AccountLedger.StateOf(here), AccountLedger.StateOf(closed));
        return Close(here.Kind.Word, name, present, next, () => Entities.Add((here, Edit.Put(closed))));
    }

    /// <summary>Disables an imported service account, as <see cref="Close{T}"/> does for an entity.</summary>
    public bool CloseService(string name)
    {
        if (_keys.GetValueOrDefault(name) is not { Service: not null, UserId: null } key || !ledger.Has(Service, name))
        {
            return false;
        }

        NewCredential here = AccountLedger.Open(key, iam.Seal);
        NewCredential closed = here with { IsEnabled = false };
        return Close(
            Service, name, AccountLedger.StateOf(here), AccountLedger.StateOf(closed), () => Keys.Add((key, closed)));
    }

    public void ReportLocal(string kind, string name, string sentence)
    {
        if (scope.HasSwitched)
        {
            report.Tally(ImportCounters.Kept, $"The {kind} {Quote(name)} is not imported. {sentence}");
        }
        else
        {
            report.Differ(Waivers.LocalChanges, $"The {kind} {Quote(name)} is not imported. {sentence}");
        }
    }

    private bool Close(string kind, string name, string here, string closed, Action change)
    {
        if (here == closed)
        {
            return true;
        }

        if (!ledger.IsAsLeft(kind, name, here) && !scope.Restores)
        {
            report.Differ(
                Waivers.LocalChanges,
                $"The {kind} {Quote(name)} keeps its rights, which the source may have withdrawn. It was changed here, "
                + "or an earlier import left no record.");
            return false;
        }

        change();
        ledger.Intend(kind, name, here, closed);
        return true;
    }

    private void Remove(IamEntity entity)
    {
        Edit.Remove(entity);
        Entities.Add((entity, null));
        Array.ForEach([.. _keys.Values.Where(key => key.IamUserId == entity.Id)], Revoke);
    }

    private void Revoke(CredentialRecord key)
    {
        RevokedKeys.Add(key);
        _keys.Remove(key.AccessKey);
    }

    private bool Follow(string kind, string name, string here, string there, Action change)
    {
        (bool isKnown, bool isRemoval) = (ledger.Has(kind, name), there == AccountLedger.Absent);
        if (here == there)
        {
            // An equal entity that was here before does not become the source's.
            ledger.Settle(kind, name, isKnown ? there : AccountLedger.Absent);
            return true;
        }

        bool isUnknown = ledger.IsUnknown(kind, name);
        if (ledger.IsAsLeft(kind, name, here) || (scope.Restores && isKnown && !(isUnknown && isRemoval)))
        {
            change();
            ledger.Intend(kind, name, here, there);
            if (here != AccountLedger.Absent)
            {
                report.Note($"The {kind} {Quote(name)} is {(isRemoval ? "removed" : "changed")} as at the source.");
            }

            return true;
        }

        if (isRemoval)
        {
            string why = isUnknown ? "An earlier import may have brought it." : "It was changed here.";
            report.Differ(Waivers.LocalChanges, $"The {kind} {Quote(name)} stays, and the source lacks it. {why}");
        }
        else if (isKnown && !isUnknown && here != AccountLedger.Absent && !ledger.IsAsLeft(kind, name, there))
        {
            // The source's change may be a revocation, so it is a problem even after the clients have switched.
            report.Differ(
                Waivers.LocalChanges, $"The {kind} {Quote(name)} was changed here and at the source, and stays.");
        }
        else
        {
            ReportLocal(
                kind,
                name,
                here == AccountLedger.Absent ? "It was deleted here." : "It exists here, differs, and stays.");
        }

        return false;
    }
}
