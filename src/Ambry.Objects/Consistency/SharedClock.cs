using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Compares this gateway's clock with the others' through a system setting. Each gateway replaces a time there that
/// differs from its own, so gateways whose clocks disagree keep finding a wrong time. One caller at a time.
/// </summary>
internal sealed class SharedClock(ISystemSettings settings, TimeProvider time)
{
    /// <summary>Several times the pause between a gateway's comparisons.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromMinutes(2);

    private const string SettingName = "mapping/scan/clock";

    /// <summary>Well within <see cref="GarbageScanOptions.ClockSkewMax"/>.</summary>
    private static readonly TimeSpan DifferenceMax = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan WritePeriod = TimeSpan.FromMinutes(10);

    private long? _differedAt;
    private ulong? _comparedVersion;

    /// <summary>Whether another gateway has replaced this one's time by a wrong one. A pause causes none.</summary>
    public bool IsDisputed { get; private set; }

    /// <summary>Returns whether the stored time has been close to this clock for <see cref="AnswerTime"/>.</summary>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    /// <param name="isNeeded">False only answers another gateway's new time, so an idle store writes nothing.</param>
    public async ValueTask<bool> AgreesAsync(bool isNeeded, CancellationToken token)
    {
        var stored = await settings.FindAsync(SettingName, token);
        if (!isNeeded && stored is not null && stored.Version == _comparedVersion)
        {
            return false;
        }

        var now = time.GetUtcNow();
        TimeSpan? difference = (now - WorkJson.TryRead(stored?.Value, WorkJson.Default.ClockRecord)?.Time)?.Duration();
        bool isWaiting = _differedAt is { } at && time.GetElapsedTime(at) < AnswerTime;
        bool differs = difference > DifferenceMax;
        IsDisputed = isWaiting && (differs || IsDisputed);
        if (difference is null || difference > WritePeriod)
        {
            byte[] value = JsonSerializer.SerializeToUtf8Bytes(new ClockRecord(now), WorkJson.Default.ClockRecord);
            var put = await settings.PutAsync(SettingName, value, expectedVersion: null, token);
            if (put.Error != MetadataError.None)
            {
                throw new IOException($"The time cannot be stored: {put.Error}.");
            }
        }

        _comparedVersion = stored?.Version;
        _differedAt = differs ? time.GetTimestamp() : _differedAt;
        return !differs && !isWaiting;
    }
}

internal sealed record ClockRecord(DateTimeOffset Time);
