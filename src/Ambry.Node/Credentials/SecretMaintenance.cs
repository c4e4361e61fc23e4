using Ambry.Configuration;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>
/// Reloads changed key files. With an unreplicated metadata store, also seals the secrets that an earlier release wrote
/// and purges their plaintext from the files. One caller at a time.
/// </summary>
internal sealed class SecretMaintenance(SecretSeal seal, KeyRingFile ringFile, ILogger logger)
{
    /// <summary>The same interval as for reloading certificates.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(10));

    private string? _logged;
    private volatile string? _sealedWith;

    /// <summary>Null when root keys come from the environment, or the process serves no S3.</summary>
    public RootKeyFile? RootKeys { get; init; }

    /// <summary>Null where no S3 client is served.</summary>
    public CredentialCache? Accounts { get; init; }

    /// <summary>Counts the secrets that the ring does not open.</summary>
    public KeyRingCheck? Check { get; init; }

    /// <summary>Returns null until the metadata store is open.</summary>
    public required Func<ISystemSettings?> Settings { get; init; }

    /// <summary>Returns the unreplicated metadata store; null until it is open, or if there is none.</summary>
    public required Func<LocalMetadataStore?> Alone { get; init; }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (RootKeys is not null)
        {
            await RootKeys.RunOnceAsync(token);
        }

        try
        {
            await FollowRingAsync(token);
            if (Check is not null && Settings() is { } settings)
            {
                await Check.RecountAsync(settings, token);
            }

            if (seal.IsAlone && _sealedWith is not null && Settings() is { } replicated)
            {
                await SealSetAsync(replicated, token);
            }

            return Alone() is { } metadataStore && await SealAsync(metadataStore, token) ? 1 : 0;
        }
        catch (Exception fault) when (fault is StartupException or IOException)
        {
            WorkerStatus.Fail(fault.Message);
            if (_logged != fault.Message)
            {
                _logged = fault.Message;
                Log.SecretsKept(logger, fault.Message);
            }

            return 0;
        }
    }

    /// <summary>
    /// Seals the secrets of a disk set with the ring's first key, before its gateway opens. On one machine each new key
    /// is followed from then on. Several machines switch keys only when an operator confirms that all have the new one.
    /// </summary>
    /// <exception cref="IOException">The metadata store does not answer just now.</exception>
    public async Task SealSetAsync(ISystemSettings settings, CancellationToken token)
    {
        if (seal.Ring is not { } ring || ring.FirstId == _sealedWith
            || (!seal.IsAlone && await SealingRecord.FindAsync(settings, token) is not null))
        {
            return;
        }

        SealReport report = await new SecretSealing(settings, seal).RunAsync(token);
        _sealedWith = report.Fault is null ? report.KeyId : throw new IOException(report.Fault);
        if (report.Sealed > 0)
        {
            Log.SecretsSealed(logger, report.Sealed, report.KeyId);
        }
    }

    private async ValueTask FollowRingAsync(CancellationToken token)
    {
        // Keep the ring if its file is gone: the secrets that it sealed would become unreadable.
        if (await ringFile.ReadAsync(token) is not { } ring || ring.ToString() == seal.Ring?.ToString())
        {
            return;
        }

        if (Accounts is not null && Settings() is { } stored)
        {
            await new KmsKeyStore(stored, seal, TimeProvider.System).CheckRingAsync(ring, token);
        }

        seal.Ring = ring;
        Log.KeyRingTaken(logger, string.Join(", ", ring.Ids), ring.FirstId);
        if (Accounts is not null && Settings() is { } settings)
        {
            await Accounts.RefreshAsync(settings, names: null, token);
        }
    }

    private async ValueTask<bool> SealAsync(LocalMetadataStore metadataStore, CancellationToken token)
    {
        var sealing = new SecretSealing(metadataStore.Settings, seal);
        if (seal.Ring is null || await sealing.IsDoneAsync(token))
        {
            return false;
        }

        SealReport report = await sealing.RunAsync(token);
        if (report.Fault is not null)
        {
            throw new IOException(report.Fault);
        }

        if (!metadataStore.WasEmpty)
        {
            await metadataStore.ForgetAsync(token);
        }

        bool isDone = await sealing.TryEndAsync(report.KeyId, token);
        if (isDone && report.Sealed > 0)
        {
            Log.SecretsSealed(logger, report.Sealed, report.KeyId);
        }

        return isDone;
    }
}
