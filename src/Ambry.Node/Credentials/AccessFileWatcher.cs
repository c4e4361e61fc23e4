using Ambry.Configuration;
using Ambry.Identity.AccessFile;
using Ambry.Identity.Iam;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>
/// Applies the configured access file at the start, and whenever it or one of its secrets changes. A fault leaves the
/// stored entities as they are and is logged once. One caller at a time.
/// </summary>
/// <param name="iam">Returns null until the metadata store is available.</param>
internal sealed class AccessFileWatcher(
    string path, Func<string, string?> variables, Func<IamServices?> iam, ILogger logger)
{
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2));

    /// <summary>A rejected file is tried again every 30 seconds, because the cause may be a stored entity.</summary>
    private const int RunsBetweenRetries = 15;

    private AccessFileText? _seen;
    private AccessFileText? _applied;
    private int _runsToSkip;
    private bool _hasAccounts;
    private string? _logged;

    /// <summary>Checks the file, and applies it if the metadata store is already open.</summary>
    /// <exception cref="StartupException">The file is unreadable, invalid or cannot be applied.</exception>
    public async Task OpenAsync(bool appliesNow, CancellationToken token)
    {
        try
        {
            _seen = await AccessFileText.ReadAsync(path, variables, known: null, token);
            AccessFileReader.Read(_seen.Text, _seen.Secrets);
            if (appliesNow)
            {
                await ApplyAsync(_seen, token);
            }
        }
        catch (Exception fault) when (fault is AccessFileException or IOException)
        {
            throw new StartupException(Describe(fault), fault);
        }
    }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            AccessFileText? previous = _seen;
            _seen = await AccessFileText.ReadAsync(path, variables, previous, token);
            if (!_seen.IsSame(previous))
            {
                // The file may be half written, and its missing users would be deleted. Wait until it stays the same.
                (_runsToSkip, _logged) = (0, null);
                return 0;
            }

            if (_seen.IsSame(_applied))
            {
                return 0;
            }

            if (_runsToSkip-- > 0)
            {
                WorkerStatus.Fail(_logged!);
                return 0;
            }

            await ApplyAsync(_seen, token);
            return 1;
        }
        catch (Exception fault) when (fault is AccessFileException or IOException)
        {
            WorkerStatus.Fail(Describe(fault));
            _runsToSkip = fault is AccessFileException ? RunsBetweenRetries : 0;
            if (Describe(fault) is var cause && cause != _logged)
            {
                _logged = cause;
                Log.FileKept(logger, cause);
            }

            return 0;
        }
    }

    private string Describe(Exception fault)
    {
        PlainText cause = fault is AccessFileException ? $"{path}: {fault.Message}" : fault.Message;
        return cause.ToString();
    }

    private async Task ApplyAsync(AccessFileText file, CancellationToken token)
    {
        if (iam() is not { } services)
        {
            return;
        }

        if (!_hasAccounts)
        {
            // The first refresh may still be running, and the plan needs every account.
            await services.Keys.RefreshAsync(services.Settings, names: null, token);
            _hasAccounts = true;
        }

        AccessFileContent content = AccessFileReader.Read(file.Text, file.Secrets);

        // An interrupted attempt must be undone if the file returns to its earlier text.
        _applied = null;
        List<FileChange> changes = await new AccessFileService(services).ApplyAsync(content, token);
        (_applied, _logged) = (file, null);
        Log.AccessFileApplied(logger, path, changes.Count);
    }
}
