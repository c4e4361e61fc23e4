using Ambry.Metadata;

namespace Ambry.Integration.Tests.Host;

/// <summary>Settings in memory that may fail, and change between a read and a write. Thread safe.</summary>
internal sealed class MemorySettings : ISystemSettings
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, Setting> _settings = new(StringComparer.Ordinal);
    private readonly List<(ulong Position, string Name)> _log = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _version;

    /// <summary>Reads and waits throw, and writes answer NoLeader.</summary>
    public bool IsDown { get; set; }

    /// <summary>Called before the next write is decided, once.</summary>
    public Action? BeforeWrite { get; set; }

    public int Waits { get; private set; }

    public ValueTask<Setting?> FindAsync(string name, CancellationToken token)
    {
        ThrowIfDown();
        lock (_gate)
        {
            return new(_settings.GetValueOrDefault(name));
        }
    }

    public ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token) =>
        new(Change(name, value.ToArray(), expectedVersion));

    public ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        new(Change(name, null, expectedVersion));

    public ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token)
    {
        ThrowIfDown();
        lock (_gate)
        {
            return new([.. _settings.Values.Where(s => s.Name.StartsWith(prefix, StringComparison.Ordinal))]);
        }
    }

    public async ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token)
    {
        while (true)
        {
            ThrowIfDown();
            Task changed;
            lock (_gate)
            {
                Waits++;
                if (since < _version)
                {
                    return new SettingChanges(
                        _version,
                        since == 0 ? null : [.. _log.Where(c => c.Position > since).Select(c => c.Name).Distinct()]);
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(token);
        }
    }

    public ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(ulong since, CancellationToken token)
    {
        ThrowIfDown();
        lock (_gate)
        {
            var names = _log.Where(change => change.Position > since).Select(change => change.Name);
            return new((new SettingChanges(_version, [.. names.Distinct()]), TimeSpan.FromSeconds(5)));
        }
    }

    /// <summary>Completes waits without a change, as a failure does.</summary>
    public void Wake()
    {
        lock (_gate)
        {
            _changed.SetResult();
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private SettingResult Change(string name, byte[]? value, ulong? expected)
    {
        (Action? before, BeforeWrite) = (BeforeWrite, null);
        before?.Invoke();
        lock (_gate)
        {
            ulong present = _settings.GetValueOrDefault(name)?.Version ?? 0;
            if (IsDown)
            {
                return new SettingResult(MetadataError.NoLeader, 0);
            }

            if (expected is { } version && version != present)
            {
                return new SettingResult(MetadataError.PreconditionFailed, present);
            }

            _version++;
            _log.Add((_version, name));
            if (value is null)
            {
                _settings.Remove(name);
            }
            else
            {
                _settings[name] = new Setting(name, _version, value);
            }

            Wake();
            return new SettingResult(MetadataError.None, value is null ? 0 : _version);
        }
    }

    private void ThrowIfDown()
    {
        if (IsDown)
        {
            throw new IOException("no leader");
        }
    }
}
