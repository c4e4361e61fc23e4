using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Query;
using Ambry.Import;
using Ambry.Metadata;
using IamLog = Ambry.Identity.Iam.Log;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Stores planned changes. A change here since the plan is an IOException, and the repetition reports it. Used once.
/// </summary>
/// <param name="origin">Names the source in the audit log.</param>
internal sealed class AccountWriter(IamServices iam, string origin, IImportReport report)
{
    /// <summary>This many of the largest policies fit in one transaction, and concurrent writes share a sync.</summary>
    private const int BatchLength = 32;

    private readonly HashSet<string> _refused = [];

    private string RootId => iam.Keys.Iam.Root.Id;

    /// <summary>
    /// Returns whether all are stored. Revocations come first. A new user's key signs nothing until the user exists, so
    /// after an interruption a user is either complete or absent.
    /// </summary>
    public async Task<bool> ApplyAsync(AccountChanges changes, CancellationToken token)
    {
        foreach (CredentialRecord key in changes.RevokedKeys)
        {
            await DeleteKeyAsync(key.AccessKey, token);
            IamLog.EntityImported(iam.Audit, origin, "removal of the key", key.AccessKey);
        }

        var byIsLast = changes.Keys.ToLookup(key => key is { Present: null, Next.Service: not null });
        await WriteKeysAsync(byIsLast[false], token);
        var entities = changes.Entities.Where(one => one is not (null, IamUser user) || !_refused.Contains(user.Name));
        foreach (var batch in entities.Chunk(BatchLength))
        {
            if (!await TryWriteAsync(batch, token))
            {
                return false;
            }
        }

        IamAccount account = await iam.Store.ReadAsync(RootId, token);
        await WriteKeysAsync(
            byIsLast[true].Where(key => key.Next.IamUserId is not { } id || account.FindUser(id) is not null),
            token);
        return _refused.Count == 0;
    }

    private static IamEntity Change(IamEdit edit, IamEntity? present, IamEntity? next)
    {
        if (present is not null
            && (edit.Account.FindById<IamEntity>(present.Id) is not { } now || !IamCodec.AreEqual(now, present)))
        {
            throw new IOException($"The {present.Kind.Word} {present.Name} has changed during the import.");
        }

        if (next is not null)
        {
            return edit.Put(next);
        }

        edit.Remove(present!);
        return present!;
    }

    private async Task<bool> TryWriteAsync((IamEntity? Present, IamEntity? Next)[] batch, CancellationToken token)
    {
        try
        {
            IamEntity[] changed = await iam.Store.ChangeAsync(
                RootId, edit => Array.ConvertAll(batch, one => Change(edit, one.Present, one.Next)), token);
            foreach ((int at, IamEntity one) in changed.Index())
            {
                string kind = batch[at].Next is null ? $"removal of the {one.Kind.Word}" : one.Kind.Word;
                IamLog.EntityImported(iam.Audit, origin, kind, one.Label);
            }

            return true;
        }
        catch (QueryException fault) when (fault.Error == QueryErrors.LimitExceeded)
        {
            IamEntity first = batch[0].Next ?? batch[0].Present!;
            report.Fail($"The import of users stops at {first.Kind.Word} '{first.Name}'. {fault.Message}");
            return false;
        }
        catch (QueryException fault)
        {
            throw new IOException($"The IAM entities have changed during the import. {fault.Message}", fault);
        }
    }

    private async Task WriteKeysAsync(
        IEnumerable<(CredentialRecord? Present, NewCredential Next)> keys, CancellationToken token)
    {
        foreach (var batch in keys.Chunk(BatchLength))
        {
            string?[] faults = await Task.WhenAll(batch.Select(key => WriteKeyAsync(key.Present, key.Next, token)));
            await iam.RefreshKeysAsync(batch.Select(key => key.Next.AccessKey!), token);
            foreach (((CredentialRecord? present, NewCredential key), string? fault) in batch.Zip(faults))
            {
                string kind = key.Service is null ? "user" : "service account";
                if (fault is not null)
                {
                    _refused.Add(key.AccessKey!);
                    report.Fail($"The {kind} '{key.AccessKey}' is not imported: {fault}.");
                }
                else if (present is not null || key.Service is not null)
                {
                    IamLog.EntityImported(iam.Audit, origin, kind, key.AccessKey!);
                }
            }
        }
    }

    /// <summary>Returns why the key is refused; null once it is stored.</summary>
    private async Task<string?> WriteKeyAsync(CredentialRecord? present, NewCredential key, CancellationToken token)
    {
        string name = key.AccessKey!;
        if (present is not null)
        {
            return await iam.Credentials.ChangeAsync(name, Replace, key.SecretKey, token) == MetadataError.None
                ? null
                : throw new IOException($"The access key {name} cannot be changed just now.");
        }

        if (await iam.Credentials.FindAsync(name, token) is { } old
            && MinioUsers.IsLeftOver(old, await iam.Store.ReadAsync(RootId, token)))
        {
            await DeleteKeyAsync(name, token);
        }

        (_, ServiceResult answer) = await iam.Credentials.CreateAsync(key, token);
        return answer.IsTemporary ? throw new IOException(answer.Fault) : answer.Fault;

        CredentialRecord? Replace(CredentialRecord now) => now != present || now.UserId is not null
            ? null
            : now with { IamUserId = key.IamUserId, IsEnabled = key.IsEnabled, Note = key.Note, Service = key.Service };
    }

    private async Task DeleteKeyAsync(string name, CancellationToken token)
    {
        if (await iam.Credentials.DeleteAsync(name, token) is not (MetadataError.None or MetadataError.NoSuchKey))
        {
            throw new IOException($"The access key {name} cannot be removed just now.");
        }

        await iam.RefreshKeysAsync([name], token);
    }
}
