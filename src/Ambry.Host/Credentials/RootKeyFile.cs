using Ambry.Disks;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Credentials;

/// <summary>
/// Has a process take over the root keys that somebody writes into <see cref="RootCredentials.FileName"/> while it
/// runs. What does not hold leaves the known ones in force. One driver.
/// </summary>
internal sealed class RootKeyFile(FileDisk disk, CredentialCache accounts, ILogger logger)
{
    /// <summary>As often as certificates are looked for.</summary>
    public static readonly LoopInterval Pace = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(10));

    private byte[]? _known;

    /// <summary>Looks once; 1 when there was something new.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        byte[] now;
        try
        {
            now = await RootCredentials.ReadFileAsync(disk, token) ?? [];
            if (_known is not null && now.AsSpan().SequenceEqual(_known))
            {
                return 0;
            }

            // Before it is judged, so that a bad one is told of once.
            bool isFirst = _known is null;
            _known = now;
            RootCredentials root = RootCredentials.Parse(disk.Name, now);
            accounts.UseRoot(root);
            if (!isFirst)
            {
                Log.RootKeysTaken(logger, root.AccessKey, root.Former.Count);
            }

            return 1;
        }
        catch (Exception fault) when (fault is StartupException or IOException)
        {
            Log.RootKeysKept(logger, fault.Message);
            return 0;
        }
    }
}
