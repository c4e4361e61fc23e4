using Ambry.Metadata;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.MetadataStore;

/// <summary>
/// Notifies this process's components of changed settings as soon as the changes arrive. Each component first gets one
/// full refresh, then individual names. One caller at a time.
/// </summary>
internal sealed class SettingsFollower(ISystemSettings settings, ILogger logger)
{
    private readonly List<Follower> _followers = [];
    private ulong _position;
    private bool _isSilent;

    /// <summary>Adds a subscriber. Call before the first run.</summary>
    /// <param name="prefix">The prefix of the setting names to follow.</param>
    /// <param name="refresh">Reads the named settings, or all when given null. Retried if it throws
    /// <see cref="IOException"/>.</param>
    public void Add(string prefix, Func<IReadOnlyCollection<string>?, CancellationToken, ValueTask> refresh) =>
        _followers.Add(new Follower(prefix, refresh));

    /// <summary>Waits for one change and delivers it; returns 0 when the settings are unavailable.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            await RefreshAsync(token);
            SettingChanges changes = await settings.WaitForChangeAsync(_position, token);
            WorkerStatus.KeepActive();
            foreach (Follower follower in _followers)
            {
                follower.Note(changes.Names);
            }

            // Advance only now, so that changes are fetched again after a failed refresh.
            _position = changes.Position;
            await RefreshAsync(token);
            _isSilent = false;
            return 1;
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail(fault.Message);
            if (!_isSilent)
            {
                _isSilent = true;
                Log.SettingsUnavailable(logger, fault.Message);
            }

            return 0;
        }
    }

    private async ValueTask RefreshAsync(CancellationToken token)
    {
        foreach (Follower follower in _followers)
        {
            await follower.RefreshAsync(token);
        }
    }

    private sealed class Follower(
        string prefix, Func<IReadOnlyCollection<string>?, CancellationToken, ValueTask> refresh)
    {
        private readonly HashSet<string> _changed = new(StringComparer.Ordinal);
        private bool _isAllNew = true;

        /// <param name="names">Null when the changed names are unknown.</param>
        public void Note(IReadOnlyList<string>? names)
        {
            _isAllNew |= names is null;
            _changed.UnionWith((names ?? []).Where(name => name.StartsWith(prefix, StringComparison.Ordinal)));
        }

        public async ValueTask RefreshAsync(CancellationToken token)
        {
            if (!_isAllNew && _changed.Count == 0)
            {
                return;
            }

            await refresh(_isAllNew ? null : _changed, token);
            _isAllNew = false;
            _changed.Clear();
        }
    }
}
