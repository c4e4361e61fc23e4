namespace Ambry.Metadata.Sites;

/// <summary>Settings whose changes stay at this site, although the group shares them. Thread safe.</summary>
public sealed class LocalSettings(ControlRouting store) : ISystemSettings
{
    public static ISystemSettings Of(ISystemSettings settings) =>
        settings is ControlRouting routed ? new LocalSettings(routed) : settings;

    public ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token) =>
        store.Local.ChangeSettingAsync(name, value, expectedVersion, token);

    public ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        store.Local.ChangeSettingAsync(name, value: null, expectedVersion, token);

    public ValueTask<Setting?> FindAsync(string name, CancellationToken token) => store.FindAsync(name, token);

    public ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token) =>
        store.ListAsync(prefix, token);

    public IAsyncEnumerable<Setting> ScanAsync(string prefix, CancellationToken token) =>
        store.ScanAsync(prefix, token);

    public ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token) =>
        store.WaitForChangeAsync(since, token);

    public ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(
        ulong since, CancellationToken token) => store.ReadChangesAsync(since, token);
}
