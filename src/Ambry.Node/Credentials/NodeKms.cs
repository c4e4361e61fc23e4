using Ambry.Configuration;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>A node's access to the master keys, and their background work. Thread safe; one loop.</summary>
internal sealed class NodeKms
{
    /// <summary>Deletions wait for days, and a lost key deserves a repeated error.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromMinutes(10));

    private const int TokenBytesMax = 8 * 1024;

    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    private readonly TaskCompletionSource<Func<CancellationToken, ValueTask<bool>>> _mayExpire =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public NodeKms(NodeContext node, ShardedMetadataStore metadata, SecretSeal seal, VaultTransit? vault)
    {
        _time = node.Time;
        _logger = node.Logs.CreateLogger("Ambry.Host.Kms");
        Store = new KmsKeyStore(metadata.Settings, seal, _time);
        Service = new KeyService(Store, vault, _time);
        Administration = new KeyAdministration(Store, metadata, vault, _time);
    }

    public KmsKeyStore Store { get; }

    public KeyService Service { get; }

    public KeyAdministration Administration { get; }

    /// <summary>Null when no Vault is configured. Does not contact it: other objects must not depend on it.</summary>
    /// <exception cref="StartupException">The token file is unusable.</exception>
    public static async Task<VaultTransit?> OpenVaultAsync(NodeContext node, CancellationToken token)
    {
        if (node.Options.Encryption is not { VaultEngine: { } engine, VaultTokenFile: { } file })
        {
            return null;
        }

        VaultTransit vault = node.Lifetime.Own(
            new VaultTransit(engine, node.Options.Outbound) { MayRotate = node.Options.Fork is null });
        WatchedFile watched = await WatchedFile.OpenAsync(
            file, TokenBytesMax, text => Use(text.Trim()), node.Logs.CreateLogger("Ambry.Host.Kms"), token);
        node.Drive("vault token", watched.RunOnceAsync, LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(5)));
        return vault;

        string Use(string text)
        {
            if (text.Length == 0 || text.AsSpan().ContainsAnyExceptInRange('!', '~'))
            {
                return "must hold one Vault token";
            }

            vault.UseToken(text);
            return "";
        }
    }

    /// <summary>
    /// Sets the condition for finishing a deletion: only a site that has its peers' versions knows that a key is
    /// unused. Due deletions wait for this call, because the loop starts before the site is open.
    /// </summary>
    public void DeleteOnlyIf(Func<CancellationToken, ValueTask<bool>> mayExpire) => _mayExpire.SetResult(mayExpire);

    /// <summary>Reports lost keys and finishes due deletions.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            foreach (KmsKey key in await Store.ListAsync(token))
            {
                await MaintainAsync(key, token);
            }
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail(fault.Message);
            Log.SettingsUnavailable(_logger, fault.Message);
        }

        return 0;
    }

    private async Task MaintainAsync(KmsKey key, CancellationToken token)
    {
        if (key.MissingFrom(Store.Ring) is { Count: > 0 } missing)
        {
            WorkerStatus.Fail($"master key {key.Name} is sealed with a ring key that is missing");
            Log.MasterKeyLost(_logger, key.Name, string.Join(", ", missing));
        }

        if (key.DeleteAt <= _time.GetUtcNow() && await (await _mayExpire.Task.WaitAsync(token))(token))
        {
            if (await Administration.FinishDeletionAsync(key, token))
            {
                Log.MasterKeyDeleted(_logger, key.Name);
            }
            else
            {
                Log.MasterKeyKept(_logger, key.Name);
            }
        }
    }
}
