using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Sts;

/// <summary>
/// A gateway's copy of the <see cref="SessionState"/>. Thread safe; <c>_reading</c> serialises the reads, so that an
/// older state never replaces a newer one.
/// </summary>
internal sealed class SessionKeys(SecretSeal seal)
{
    private readonly SemaphoreSlim _reading = new(1);
    private volatile ISystemSettings? _settings;
    private volatile SessionState? _state;
    private ulong _version;
    private long _readsBegun;
    private long _lastRead;

    /// <summary>Null before the first session. A change replaces the object.</summary>
    public SessionState? State => _state;

    /// <summary>Null if this process cannot unseal the key.</summary>
    public byte[]? TryOpenKey(SessionState state) =>
        state.TryOpenKey(seal.Ring) is { } key ? Convert.FromHexString(key) : null;

    /// <summary>Receives the changes of the setting.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public ValueTask RefreshAsync(ISystemSettings settings, CancellationToken token)
    {
        _settings = settings;
        return ReadAsync(token);
    }

    /// <summary>
    /// Catches up with every change made before the call. Waiting callers share one read, so forged tokens cannot
    /// flood the metadata store.
    /// </summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask ReadAsync(CancellationToken token)
    {
        ISystemSettings settings = Settings();
        long arrival = Interlocked.Read(ref _readsBegun);
        await _reading.WaitAsync(token);
        try
        {
            if (_lastRead > arrival)
            {
                return;
            }

            long read = Interlocked.Increment(ref _readsBegun);
            Setting? setting = await settings.FindAsync(SessionState.SettingName, token);
            if ((setting?.Version ?? 0) != _version)
            {
                (_state, _version) = (setting is null ? null : SessionState.Parse(setting), setting?.Version ?? 0);
            }

            _lastRead = read;
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <summary>Returns the latest state and its key, so that no earlier revocation hits a new session.</summary>
    /// <exception cref="IOException">The settings are unavailable, or this process cannot unseal the key.</exception>
    public async ValueTask<(SessionState State, byte[] Key)> ReadForIssueAsync(CancellationToken token)
    {
        await ReadAsync(token);
        if (_state is null)
        {
            await new SessionStore(Settings(), seal).EnsureKeyAsync(token);
            await ReadAsync(token);
        }

        return _state is { } state && TryOpenKey(state) is { } key
            ? (state, key)
            : throw new IOException(
                "this process cannot unseal the key of session tokens: restore its keyRing, or replace the key with "
                + "'ambryctl session revoke --all'");
    }

    /// <exception cref="IOException">The settings have not been read yet.</exception>
    public ISystemSettings Settings() => _settings ?? throw new IOException("The settings have not been read yet.");
}
