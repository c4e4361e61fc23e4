using System.Text.Json;
using Ambry.Metadata;
using Ambry.Objects.Passes;

namespace Ambry.Objects.Losses;

/// <summary>
/// Keeps the list of lost keys and the state of their check in the metadata store. Every change is a compare-and-swap.
/// The methods throw <see cref="IOException"/> if the system shard is unavailable. Thread safe.
/// </summary>
public sealed class LossLedger(ISystemSettings settings, TimeProvider time)
{
    /// <summary>The name of the state, and the prefix of all settings of the check.</summary>
    public const string StateSetting = "mapping/check";

    private const string ListSetting = StateSetting + "/lost";

    /// <summary>With the longest keys, the list takes less than 2 MB.</summary>
    public int ListedMax { get; init; } = 1000;

    /// <summary>An unreadable state has no last pass, so a new one is due.</summary>
    internal PassSetting<KeyCheckState> State { get; } =
        new(settings, StateSetting, WorkJson.Default.KeyCheckState, stored => stored ?? new());

    public async Task<LossReport> ReadAsync(CancellationToken token) =>
        new(await State.ReadAsync(token), ListOf(await settings.FindAsync(ListSetting, token)));

    /// <summary>Makes a whole pass begin after this call. A running one may be past the keys that matter.</summary>
    /// <inheritdoc cref="KeyCheckCause" path="/param"/>
    public Task RequestAsync(string reason, bool isUrgent, CancellationToken token) =>
        State.ChangeAsync(state => WithRequest(state, reason, isUrgent), token).AsTask();

    internal KeyCheckState WithRequest(KeyCheckState state, string reason, bool isUrgent) => state with
    {
        Due = state.Due is { IsUrgent: true } urgent && !isUrgent
            ? new KeyCheckCause(urgent.Reason, IsUrgent: true, time.GetUtcNow())
            : new KeyCheckCause(reason, isUrgent, time.GetUtcNow()),
    };

    /// <summary>Returns how many keys are new in the list, and how many did not fit.</summary>
    internal async Task<(int Added, int Unlisted)> AddAsync(IReadOnlyList<LostKey> lost, CancellationToken token)
    {
        (int added, int unlisted) = (0, 0);
        if (lost.Count > 0)
        {
            await ChangeListAsync(
                listed =>
                {
                    LostKey[] more = [.. lost.ExceptBy(listed.Select(key => key.Identity), key => key.Identity)];
                    added = Math.Clamp(ListedMax - listed.Length, 0, more.Length);
                    unlisted = more.Length - added;
                    return [.. listed, .. more[..added].Select(key => key with { FoundAt = time.GetUtcNow() })];
                },
                token);
        }

        return (added, unlisted);
    }

    internal Task RemoveAsync(IEnumerable<LostKey> keys, CancellationToken token) =>
        ChangeListAsync(listed => [.. listed.ExceptBy(keys.Select(key => key.Identity), key => key.Identity)], token);

    private static LostKey[] ListOf(Setting? stored) =>
        WorkJson.TryRead(stored?.Value, WorkJson.Default.LostKeyArray) ?? [];

    private async Task ChangeListAsync(Func<LostKey[], LostKey[]> change, CancellationToken token)
    {
        var error = await settings.UpdateAsync(
            ListSetting,
            stored => change(ListOf(stored)) is [_, ..] next
                ? JsonSerializer.SerializeToUtf8Bytes(next, WorkJson.Default.LostKeyArray)
                : null,
            token);
        if (error != MetadataError.None)
        {
            throw new IOException($"The check of keys cannot be recorded: {error}.");
        }
    }
}
