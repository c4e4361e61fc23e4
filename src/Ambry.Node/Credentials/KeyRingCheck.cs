using System.Diagnostics.Metrics;
using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Local;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Credentials;

/// <summary>
/// Keeps a process from serving while its key ring does not open the stored secrets, and counts those secrets
/// afterwards. Thread safe.
/// </summary>
internal sealed class KeyRingCheck
{
    public const string MeterName = "Ambry.Keys";

    /// <summary>Counting reads all access keys, so only a changed ring is followed at once.</summary>
    private static readonly TimeSpan CountPeriod = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly NodeContext _node;
    private readonly SecretSeal _seal;
    private readonly KeyRingFile _file;
    private readonly LocalNodes _local;
    private readonly ILogger _logger;
    private volatile IReadOnlyList<SealedSecret> _unreadable = [];
    private volatile string? _fault;
    private volatile Count? _counted;

    public KeyRingCheck(NodeContext node, SecretSeal seal, KeyRingFile file, LocalNodes local)
    {
        (_node, _seal, _file, _local) = (node, seal, file, local);
        _logger = node.Logs.CreateLogger("Ambry.Host.Credentials");
        if (node.Meters is { } meters)
        {
            Watch(meters, accepted => _unreadable.Count(secret => IsAccepted(secret) == accepted));
        }
    }

    /// <summary>Why the gateway of a cluster does not open; null when the key ring is not the reason.</summary>
    public string? Fault => _fault;

    /// <param name="count">Returns the number of secrets whose loss the operator has or has not accepted.</param>
    public static void Watch(IMeterFactory meters, Func<bool, long> count) =>
        meters.Create(new MeterOptions(MeterName)).CreateObservableGauge<long>(
            "ambry.secrets.unreadable",
            () =>
            [
                new Measurement<long>(count(false), new KeyValuePair<string, object?>("accepted", "false")),
                new Measurement<long>(count(true), new KeyValuePair<string, object?>("accepted", "true")),
            ],
            null,
            "Stored access keys, master keys and session keys that the key ring does not open");

    /// <summary>Checks a standalone process, and gives it a new ring if it has none and needs no old one.</summary>
    /// <exception cref="StartupException">A ring key is missing.</exception>
    public async Task RequireAsync(ISystemSettings settings, CancellationToken token)
    {
        if (await FindFaultAsync(settings, token) is { } fault)
        {
            throw new StartupException(fault);
        }

        await MakeMissingRingAsync(token);
    }

    /// <summary>Call it only after the check has passed.</summary>
    public async Task MakeMissingRingAsync(CancellationToken token)
    {
        if (_seal.Ring is null)
        {
            _seal.Ring = await _file.ReadOrMakeAsync(token);
            if (_local is { HadRecords: true, Restored: null } && _unreadable.Count == 0)
            {
                Log.KeyRingRenewed(_logger, _file.Origin);
            }
        }
    }

    /// <summary>Waits until the ring opens the secrets of a cluster. Its other roles keep working meanwhile.</summary>
    public async Task WaitAsync(ISystemSettings settings, CancellationToken token)
    {
        while (!await TryPassAsync(settings, token))
        {
            await Task.Delay(RetryPause, _node.Time, token);
        }
    }

    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask RecountAsync(ISystemSettings settings, CancellationToken token)
    {
        if (_counted is { } last && (last.Ring != _seal.Ring || _node.Time.GetElapsedTime(last.At) >= CountPeriod))
        {
            await CountAsync(settings, token);
        }
    }

    private bool IsAccepted(SealedSecret secret) => _local.LostKeys.Contains(secret.RingKeyId);

    private async Task CountAsync(ISystemSettings settings, CancellationToken token)
    {
        KeyRing? ring = _seal.Ring;
        _unreadable = await SealedSecrets.FindUnreadableAsync(settings, ring, token);
        _counted = new Count(ring, _node.Time.GetTimestamp());
    }

    private async Task<bool> TryPassAsync(ISystemSettings settings, CancellationToken token)
    {
        try
        {
            string? fault = await FindFaultAsync(settings, token);
            if (fault is not null && fault != _fault)
            {
                Log.StartBlocked(_logger, fault);
            }

            _fault = fault;
            return fault is null;
        }
        catch (IOException unavailable)
        {
            Log.SettingsUnavailable(_logger, unavailable.Message);
            return false;
        }
    }

    private async Task<string?> FindFaultAsync(ISystemSettings settings, CancellationToken token)
    {
        await CountAsync(settings, token);
        SealedSecret[] lost = [.. _unreadable.Where(secret => !IsAccepted(secret))];
        string[] ids = [.. lost.Select(secret => secret.RingKeyId).Distinct()];
        if (lost is [var first, .. var more])
        {
            string loss = $"the key ring {_file.Origin} {(_seal.Ring is null ? "is missing, and with it" : "lacks")} "
                + $"key {string.Join(" and ", ids)}, which seals {first.Name}"
                + (more.Length > 0 ? $" and {more.Length} more" : "");

            // A restore has asked for the keys already, unless it was told to go on without them.
            if (!_node.Options.AcceptedLoss.HasFlag(AcceptedLoss.Keys) && (_local.Restored is not { } restore
                || (restore.AreKeysChecked && lost.Any(secret => secret.IsBackedUp))))
            {
                return $"{loss}. Put the key back from a copy, and keep the keys that the ring has. Or start once with "
                    + $"{AcceptLossFlag.For(AcceptedLoss.Keys)}, and do without the data that it seals.";
            }

            Log.LossAccepted(_logger, loss);
        }

        // A key that came back is missed again when it is lost again.
        _local.LostKeys = [.. _unreadable.Select(secret => secret.RingKeyId).Distinct()];
        return null;
    }

    private sealed record Count(KeyRing? Ring, long At);
}
