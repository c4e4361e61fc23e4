using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Sts;

/// <summary>
/// Changes the stored <see cref="SessionState"/>. The key is sealed exactly when the secrets of access keys are.
/// Thread safe. Methods throw an IOException while the settings are unavailable.
/// </summary>
internal sealed class SessionStore(ISystemSettings settings, SecretSeal seal)
{
    public const int RevocationsMax = 10_000;

    /// <summary>Longer than the longest session, with half a day for wrong clocks.</summary>
    private static readonly TimeSpan RevocationLife = TimeSpan.FromHours(48);

    /// <summary>Creates the first key. A store that never issues a session has none.</summary>
    public ValueTask EnsureKeyAsync(CancellationToken token) =>
        ChangeAsync(async state => state ?? await WithNewKeyAsync(1, token), token);

    /// <summary>Replaces the key, which ends every session.</summary>
    public ValueTask RevokeAllAsync(CancellationToken token) =>
        ChangeAsync(async state => await WithNewKeyAsync((state?.Generation ?? 0) + 1, token), token);

    /// <summary>Ends the existing sessions that stem from a unique id or an access key.</summary>
    public ValueTask RevokeAsync(string source, DateTimeOffset now, CancellationToken token) => ChangeAsync(
        async stored =>
        {
            SessionState state = stored ?? await WithNewKeyAsync(1, token);
            var revoked = state.Revoked.Where(pair => now - pair.Value.At < RevocationLife).ToDictionary();
            revoked[source] = new Revocation(state.Serial + 1, now);
            return state.Generation > 0 && revoked.Count <= RevocationsMax
                ? state with { Serial = state.Serial + 1, Revoked = revoked }
                : throw new IOException(
                    $"the list of revocations is unreadable or has {RevocationsMax} entries; revoke all sessions");
        },
        token);

    /// <summary>Seals the key with the ring's first key. Tokens stay valid.</summary>
    public ValueTask ResealAsync(KeyRing ring, CancellationToken token) => ChangeAsync(
        state => new(state?.TryOpenKey(ring) is { } key ? state.WithSealedKey(key, ring, ring.FirstId) : state), token);

    /// <summary>Prepares a state for storage.</summary>
    /// <param name="state">Must contain the plaintext key.</param>
    public async ValueTask<SessionState> CloseAsync(SessionState state, CancellationToken token) =>
        await seal.FindSealingKeyAsync(settings, token) is var (ring, id)
            ? state.WithSealedKey(state.Key!, ring, id)
            : state;

    private ValueTask<SessionState> WithNewKeyAsync(int generation, CancellationToken token) =>
        CloseAsync(new SessionState(generation) { Key = KeyRing.NewKey() }, token);

    private async ValueTask ChangeAsync(Func<SessionState?, ValueTask<SessionState?>> change, CancellationToken token)
    {
        MetadataError error = await settings.UpdateAsync(
            SessionState.SettingName,
            async setting =>
            {
                SessionState? before = setting is null ? null : SessionState.Parse(setting);
                SessionState? after = await change(before);
                return after is null || ReferenceEquals(before, after) ? setting?.Value.ToArray() : after.ToJson();
            },
            token);

        if (error != MetadataError.None)
        {
            throw new IOException($"the metadata store cannot store the state of sessions now ({error}); try again");
        }
    }
}
