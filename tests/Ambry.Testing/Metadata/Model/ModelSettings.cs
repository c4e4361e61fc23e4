using System.Text;
using Ambry.Metadata;

namespace Ambry.Testing.Metadata.Model;

/// <summary>The settings of <see cref="ModelMetadataStore"/>.</summary>
internal sealed class ModelSettings(ModelState state) : ISystemSettings
{
    private readonly Dictionary<string, Setting> _settings = new(StringComparer.Ordinal);
    private readonly List<(ulong Position, string Name)> _changes = [];
    private MetadataIdentity? _identity;
    private volatile bool _isRebuilt;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask<Setting?> FindAsync(string name, CancellationToken token)
    {
        lock (state.Gate)
        {
            return ValueTask.FromResult(_settings.GetValueOrDefault(name));
        }
    }

    public ValueTask<SettingResult> PutAsync(
        string name, ReadOnlyMemory<byte> value, ulong? expectedVersion, CancellationToken token)
    {
        bool fits = IsName(name) && value.Length <= ISystemSettings.MaxValueBytes;
        return Change(name, fits, expectedVersion, () =>
        {
            if (!_settings.ContainsKey(name) && _settings.Count == ISystemSettings.MaxSettings)
            {
                return new SettingResult(MetadataError.TooLarge, 0);
            }

            _settings[name] = new Setting(name, ++state.Clock, value.ToArray());
            return new SettingResult(MetadataError.None, state.Clock);
        });
    }

    public ValueTask<SettingResult> DeleteAsync(string name, ulong? expectedVersion, CancellationToken token) =>
        Change(name, IsName(name), expectedVersion, () =>
        {
            _settings.Remove(name);
            return new SettingResult(MetadataError.None, 0);
        });

    public ValueTask<IReadOnlyList<Setting>> ListAsync(string prefix, CancellationToken token)
    {
        lock (state.Gate)
        {
            var found = _settings.Values
                .Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal))
                .OrderBy(setting => Convert.ToHexString(Encoding.UTF8.GetBytes(setting.Name)), StringComparer.Ordinal);
            return ValueTask.FromResult<IReadOnlyList<Setting>>([.. found]);
        }
    }

    public async ValueTask<SettingChanges> WaitForChangeAsync(ulong since, CancellationToken token)
    {
        while (true)
        {
            Task changed;
            lock (state.Gate)
            {
                var names = _changes.Where(change => change.Position > since).Select(change => change.Name).ToList();
                if (names.Count > 0)
                {
                    return new SettingChanges(_changes[^1].Position, [.. names.Distinct()]);
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(token);
        }
    }

    public ValueTask<(SettingChanges Changes, TimeSpan ValidFor)> ReadChangesAsync(ulong since, CancellationToken token)
    {
        lock (state.Gate)
        {
            var names = _changes.Where(change => change.Position > since).Select(change => change.Name);
            return new((new SettingChanges(state.Clock, [.. names.Distinct()]), TimeSpan.FromSeconds(5)));
        }
    }

    public ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token)
    {
        _isRebuilt = true;
        return ValueTask.FromResult(MetadataError.None);
    }

    public ValueTask<bool> IsRebuiltAsync(CancellationToken token) => ValueTask.FromResult(_isRebuilt);

    public ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token)
    {
        lock (state.Gate)
        {
            var id = new Guid(1, 2, 3, new byte[8]);
            _identity ??= new MetadataIdentity(id, DateTimeOffset.FromUnixTimeMilliseconds(1), [id]);
            return ValueTask.FromResult(_identity);
        }
    }

    private static bool IsName(string name) =>
        Encoding.UTF8.GetByteCount(name) is > 0 and <= ISystemSettings.MaxNameBytes;

    private ValueTask<SettingResult> Change(
        string name, bool fits, ulong? expected, Func<SettingResult> change)
    {
        lock (state.Gate)
        {
            ulong present = _settings.GetValueOrDefault(name)?.Version ?? 0;
            if (!fits)
            {
                return ValueTask.FromResult(new SettingResult(MetadataError.TooLarge, 0));
            }

            if (expected is { } version && version != present)
            {
                return ValueTask.FromResult(new SettingResult(MetadataError.PreconditionFailed, present));
            }

            var result = change();
            if (result.Error == MetadataError.None)
            {
                _changes.Add((++state.Clock, name));
                _changed.TrySetResult();
                _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            return ValueTask.FromResult(result);
        }
    }
}
