using Ambry.Metadata;

namespace Ambry.Integration.Tests.Iam;

/// <summary>Counts the traffic to the settings, and lets a test replace each write. Thread safe.</summary>
internal sealed class ObservedSettings(ISystemSettings inner) : ISystemSettings
{
    private long _bytes;

    /// <summary>Receives the setting's name and the real write.</summary>
    public Func<string, Func<ValueTask<SettingResult>>, ValueTask<SettingResult>> Write { get; set; } =
        (_, write) => write();

    /// <summary>The names and values read and written so far.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public async ValueTask<Setting?> FindAsync(string name, CancellationToken token)
    {
        Setting? found = await inner.FindAsync(name, token);
        Count(name, found?.Value ?? default);
        return found;
    }

    public ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token)
    {
        Count(name, value);
        return Write(name, () => inner.PutAsync(name, value, expectedVersion, default));
    }

    public ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        Write(name, () => inner.DeleteAsync(name, expectedVersion, default));

    public async ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token)
    {
        List<Setting> all = [.. await inner.ListAsync(prefix, token)];
        all.ForEach(setting => Count(setting.Name, setting.Value));
        return all;
    }

    public ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token) =>
        inner.WaitForChangeAsync(since, token);

    public ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(
        ulong since, CancellationToken token) => inner.ReadChangesAsync(since, token);

    private void Count(string name, ReadOnlyMemory<byte> value) =>
        Interlocked.Add(ref _bytes, name.Length + value.Length);
}
