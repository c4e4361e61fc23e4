using Ambry.Metadata;

namespace Ambry.Testing.Metadata;

/// <summary>One gateway's connection to the settings, which a test can cut. Thread safe.</summary>
public sealed class SettingsLine(ISystemSettings store, TimeProvider time) : ISystemSettings
{
    private long _cutAt;
    private volatile bool _isCut;

    /// <summary>Runs before each read of one setting, and may throw or wait.</summary>
    public Func<string, Task> BeforeRead { get; set; } = _ => Task.CompletedTask;

    /// <summary>Runs before each write.</summary>
    public Func<string, Task> BeforeWrite { get; set; } = _ => Task.CompletedTask;

    public void Cut()
    {
        Volatile.Write(ref _cutAt, time.GetTimestamp());
        _isCut = true;
    }

    public void Restore() => _isCut = false;

    public async ValueTask<Setting?> FindAsync(string name, CancellationToken token)
    {
        await BeforeRead(name);
        return await Reach().FindAsync(name, token);
    }

    public async ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token)
    {
        await BeforeWrite(name);
        return _isCut ? new(MetadataError.NoLeader, 0) : await store.PutAsync(name, value, expectedVersion, token);
    }

    public async ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token)
    {
        await BeforeWrite(name);
        return _isCut ? new(MetadataError.NoLeader, 0) : await store.DeleteAsync(name, expectedVersion, token);
    }

    public ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token) =>
        Reach().ListAsync(prefix, token);

    public ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token) =>
        store.WaitForChangeAsync(since, token);

    /// <summary>Like a cluster's client, a cut line reports no change until its last contact is too old.</summary>
    public async ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(
        ulong since, CancellationToken token)
    {
        var (changes, validFor) = await store.ReadChangesAsync(since, token);
        var remaining = validFor - time.GetElapsedTime(Volatile.Read(ref _cutAt));
        return !_isCut ? (changes, validFor)
            : remaining > TimeSpan.Zero ? (new SettingChanges(since, []), remaining)
            : throw new IOException("The line is cut.");
    }

    private ISystemSettings Reach() => _isCut ? throw new IOException("The line is cut.") : store;
}
