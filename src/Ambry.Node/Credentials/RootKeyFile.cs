using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>
/// Reloads the root keys when <see cref="RootCredentials.FileName"/> changes at run time. An invalid file leaves the
/// current keys active. One caller at a time.
/// </summary>
internal sealed class RootKeyFile(ISecretFolder disk, CredentialCache accounts, ILogger logger)
{
    /// <summary>The same interval as for reloading certificates.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(10));

    private byte[]? _known;
    private string? _fault;

    /// <summary>Checks the file once; returns 1 when it has changed.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        byte[] now;
        try
        {
            now = await RootCredentials.ReadFileAsync(disk, token) ?? [];
            if (_known is not null && now.AsSpan().SequenceEqual(_known))
            {
                if (_fault is not null)
                {
                    WorkerStatus.Fail(_fault);
                }

                return 0;
            }

            // Record the content before validating it, so that an invalid file is logged only once.
            bool isFirst = _known is null;
            (_known, _fault) = (now, null);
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
            if (fault is StartupException)
            {
                _fault = fault.Message;
            }

            WorkerStatus.Fail(fault.Message);
            Log.RootKeysKept(logger, fault.Message);
            return 0;
        }
    }
}
