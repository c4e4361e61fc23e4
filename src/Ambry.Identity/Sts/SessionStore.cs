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

    /// <summary>Release 0.3.0 drops an entry after this time, as 0.4.0 does that of a session.</summary>
    private static readonly TimeSpan EarlierLife = TimeSpan.FromHours(48);

    /// <summary>Longer than the longest share link, with a day for wrong clocks.</summary>
    private static readonly TimeSpan RevocationLife = ShareLinks.LifeMax + TimeSpan.FromDays(1);

    /// <summary>Creates the first key. A store that never issues a session has none.</summary>
    public ValueTask EnsureKeyAsync(CancellationToken token) =>
        ChangeAsync(async state => state ?? await WithNewKeyAsync(1, token), token);

    /// <summary>Replaces the key, which ends every session.</summary>
    public ValueTask RevokeAllAsync(CancellationToken token) =>
        ChangeAsync(async state => await WithNewKeyAsync((state?.Generation ?? 0) + 1, token), token);

    /// <summary>Ends the existing sessions that stem from a unique id or an access key.</summary>
    public ValueTask RevokeAsync(string source, DateTimeOffset now, CancellationToken token) => ChangeAsync(
        async stored => TryRevoke(stored ?? await WithNewKeyAsync(1, token), source, now) ?? throw Full(), token);

    /// <summary>
    /// Ends the sessions of an identity that is about to be disabled or enabled. A full list never stops the former:
    /// sessions are refused while their identity is disabled, and enabling revokes them again.
    /// </summary>
    public ValueTask RevokeForSwitchAsync(string source, bool disables, DateTimeOffset now, CancellationToken token) =>
        ChangeAsync(
            state => new(state is null ? null : TryRevoke(state, source, now) ?? (disables ? state : throw Full())),
            token);

    /// <summary>Revokes on a user's request. Returns false if that would exceed one of the limits.</summary>
    /// <param name="source">Replaces the entries that begin with it.</param>
    /// <param name="limits">How many entries may begin with each prefix.</param>
    public async ValueTask<bool> TryRevokeWithinAsync(
        string source, (string Prefix, int CountMax)[] limits, DateTimeOffset now, CancellationToken token)
    {
        bool isRevoked = false;
        await ChangeAsync(state => new(Change(state)), token);
        return isRevoked;

        SessionState? Change(SessionState? state)
        {
            var others = state?.Revoked.Where(pair => !pair.Key.StartsWith(source, StringComparison.Ordinal));
            var next = others is null ? null : TryRevoke(state! with { Revoked = others.ToDictionary() }, source, now);
            isRevoked = next is not null && limits.All(limit => limit.CountMax
                >= next.Revoked.Keys.Count(name => name.StartsWith(limit.Prefix, StringComparison.Ordinal)));
            return isRevoked ? next : state;
        }
    }

    /// <summary>Seals the key with the ring's first key. Tokens stay valid.</summary>
    public ValueTask ResealAsync(KeyRing ring, CancellationToken token) => ChangeAsync(
        state => new(state?.TryOpenKey(ring) is { } key ? state.WithSealedKey(key, ring, ring.FirstId) : state), token);

    /// <summary>Prepares a state for storage.</summary>
    /// <param name="state">Must contain the plaintext key.</param>
    public async ValueTask<SessionState> CloseAsync(SessionState state, CancellationToken token) =>
        await seal.FindSealingKeyAsync(settings, token) is var (ring, id)
            ? state.WithSealedKey(state.Key!, ring, id)
            : state;

    /// <summary>
    /// Null if the list is full or unreadable. An entry is dated ahead, so that earlier releases keep it long enough.
    /// Their own entries are not, and therefore get the longer life here.
    /// </summary>
    private static SessionState? TryRevoke(SessionState state, string source, DateTimeOffset now)
    {
        var revoked = state.Revoked.Where(pair => now - pair.Value.At < RevocationLife).ToDictionary();
        revoked[source] = new Revocation(state.Serial + 1, now + RevocationLife - EarlierLife);
        return state.Generation > 0 && revoked.Count <= RevocationsMax
            ? state with { Serial = state.Serial + 1, Revoked = revoked }
            : null;
    }

    private static IOException Full() =>
        new($"the list of revocations is unreadable or has {RevocationsMax} entries; revoke all sessions");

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
