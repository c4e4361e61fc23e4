using Ambry.Access;
using Ambry.Metadata;
using Ambry.S3.Auth;

namespace Ambry.WebConsole.Sessions;

/// <summary>
/// Short-lived values that a browser may ask any gateway of this site for. Each is a setting under the digest of its
/// secret. One that cannot be stored stays in this process, so that an outage or a full disk locks nobody out. A new
/// record removes the expired ones. Thread safe.
/// </summary>
internal sealed class SharedRecords<T>(string prefix, int countMax, TimeProvider time)
    where T : class
{
    private const int SweptMax = 32;

    /// <summary>Longer than the election of a leader.</summary>
    private static readonly TimeSpan StoreLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromSeconds(2);

    private readonly RecordTable _unstored = new(countMax);
    private readonly RecordTable _copies = new(countMax);

    /// <summary>Whether this process remembers the stored records that it has used, for an outage.</summary>
    public bool KeepsCopies { get; init; }

    /// <summary>Counts the records in this process.</summary>
    public int Count => _unstored.CountAt(time.GetUtcNow()) + _copies.CountAt(time.GetUtcNow());

    public bool IsShared(string secret) => _unstored.Find(NameOf(secret)) is null;

    /// <summary>Returns the new secret; null if the owner has its most records already.</summary>
    /// <param name="settings">Null keeps the value in this process.</param>
    public async Task<string?> AddAsync(
        ISystemSettings? settings, T value, S3Credential owner, DateTimeOffset expiresAt, int ofOwnerMax = int.MaxValue)
    {
        string secret = Secrets.Create();
        int room = ofOwnerMax - _unstored.CountAt(time.GetUtcNow(), CallerId.Of(owner.Principal));
        try
        {
            if (settings is not null)
            {
                var record = SealedRecord.Seal(value, secret, owner, expiresAt);
                return await StoreAsync(settings, NameOf(secret), record, room) ? secret : null;
            }
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            // The write may still take effect, and would then outlive the removal of the unstored record.
            secret = Secrets.Create();
        }

        if (room <= 0)
        {
            return null;
        }

        _unstored.Add(NameOf(secret), SealedRecord.Seal(value, secret, owner, expiresAt), time.GetUtcNow());
        return secret;
    }

    /// <param name="takesCopy">Whether an outage may return a value that another gateway has removed.</param>
    /// <exception cref="IOException">The settings are unavailable.</exception>
    public async ValueTask<T?> FindAsync(
        ISystemSettings settings, string secret, bool takesCopy, CancellationToken token)
    {
        string name = NameOf(secret);
        SealedRecord? record =
            _unstored.Find(name) ?? await ReadAsync(settings, name, takesCopy ? _copies.Find(name) : null, token);
        return record?.Open<T>(secret, time.GetUtcNow());
    }

    /// <summary>Returns false if the record may still be stored.</summary>
    public async Task<bool> TryRemoveAsync(ISystemSettings settings, string secret)
    {
        using var limit = new CancellationTokenSource(StoreLimit, time);
        try
        {
            return _unstored.TryRemove(NameOf(secret)) || await DeleteAsync(settings, NameOf(secret), limit.Token);
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private string NameOf(string secret) => prefix + Secrets.Hash(secret);

    private async Task<bool> DeleteAsync(ISystemSettings settings, string name, CancellationToken token)
    {
        _copies.TryRemove(name);
        return (await settings.DeleteAsync(name, expectedVersion: null, token)).Error == MetadataError.None;
    }

    private async Task<bool> StoreAsync(ISystemSettings settings, string name, SealedRecord record, int room)
    {
        using var limit = new CancellationTokenSource(StoreLimit, time);
        var (expired, valid) = (new List<string>(), new Dictionary<string, SealedRecord>());
        await foreach (Setting setting in settings.ScanAsync(prefix, limit.Token))
        {
            if (SealedRecord.Parse(setting.Value.Span) is var other && other.ExpiresAt > time.GetUtcNow())
            {
                valid[setting.Name] = other with { Box = [] };
            }
            else
            {
                expired.Add(setting.Name);
            }
        }

        if (valid.Values.Count(other => other.Owner == record.Owner) >= room)
        {
            return false;
        }

        await Task.WhenAll(expired.Take(SweptMax).Concat(RecordTable.MakeRoom(valid, countMax))
            .Select(old => DeleteAsync(settings, old, limit.Token)));
        MetadataError error = (await settings.PutAsync(name, record.ToJson(), 0, limit.Token)).Error;
        Remember(name, error == MetadataError.None ? record : throw new IOException($"{error}"));
        return true;
    }

    private async ValueTask<SealedRecord?> ReadAsync(
        ISystemSettings settings, string name, SealedRecord? copy, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(copy is null ? Timeout.InfiniteTimeSpan : ConfirmLimit, time);
        try
        {
            Setting? setting = await settings.FindAsync(name, copy is null ? token : limit.Token);
            SealedRecord? record = setting is null ? null : SealedRecord.Parse(setting.Value.Span);
            Remember(name, record);
            return record;
        }
        catch (Exception fault) when (copy is not null && fault is IOException or OperationCanceledException)
        {
            return copy;
        }
    }

    private void Remember(string name, SealedRecord? record)
    {
        if (record is null)
        {
            _copies.TryRemove(name);
        }
        else if (KeepsCopies)
        {
            _copies.Add(name, record, time.GetUtcNow());
        }
    }
}
