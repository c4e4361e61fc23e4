using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Backup.Runs;

/// <summary>
/// Starts the runs that are due, side by side, so that a long one holds up no other backup. It reads the settings only
/// after they have changed. One <see cref="RunOnceAsync"/> at a time, and disposal after the last.
/// </summary>
internal sealed class FullBackupWorker(BackupRunner runner) : IAsyncDisposable
{
    private readonly SortedDictionary<string, Task> _running = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<NamedBackup>? _latest;
    private ulong _position;

    public BackupRunner Runner => runner;

    /// <summary>The backups as they were last read; null before that.</summary>
    public IReadOnlyList<NamedBackup>? Latest => _latest;

    private BackupServices Services => runner.Services;

    /// <summary>Returns the number of runs that it has started. The token also ends those runs.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int started = 0;
        try
        {
            foreach ((string name, BackupState? state) in await RefreshAsync(token))
            {
                if (Services.ServesHandles && state is { HasHandles: false })
                {
                    // The gateway that makes the runs may not know of them.
                    await runner.Catalog.SettingOf(name).ChangeAsync(now => now with { HasHandles = true }, token);
                }

                if (state?.IsDue(Services.Time.GetUtcNow()) == true
                    && _running.GetValueOrDefault(name)?.IsCompleted != false)
                {
                    _running[name] = RunAsync(name, token);
                    started++;
                }
            }
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
        }

        return started;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_running.Values);

    private async ValueTask<IReadOnlyList<NamedBackup>> RefreshAsync(CancellationToken token)
    {
        (SettingChanges changes, _) = await Services.Metadata.Settings.ReadChangesAsync(_position, token);
        await (_latest is null ? runner.Spools.TryDeleteFormerAsync() : Task.CompletedTask);
        static bool IsOfBackup(string name) => name.StartsWith(BackupCatalog.StatePrefix, StringComparison.Ordinal);
        if (_latest is null || changes.Names?.Any(IsOfBackup) != false)
        {
            _latest = await runner.Catalog.ListAsync(token);
        }

        _position = changes.Position;
        return _latest;
    }

    private async Task RunAsync(string name, CancellationToken token)
    {
        try
        {
            await Task.Yield();
            await runner.RunAsync(new RunRequest(name) { OnlyIfDue = true }, token);
        }
        catch (Exception fault) when (token.IsCancellationRequested || fault is BackupException or IOException)
        {
            // The runner has logged and recorded it, unless the process stops or the metadata store is unavailable.
            return;
        }
        catch (Exception fault)
        {
            RunLog.Crashed(Services.Logger, name, fault);
        }
    }
}
