using System.Security.Cryptography;
using Ambry.Identity.Accounts;
using Ambry.Metadata;

namespace Ambry.Identity.Iam.Storage;

/// <summary>This process's copy of one account's entities, and its queue of changes to them. Thread safe.</summary>
internal sealed class AccountCache(Account owner)
{
    /// <summary>Each failed attempt means that another gateway has committed.</summary>
    private const int AttemptsMax = 24;

    /// <summary>Changes wait before they are authorized, and a client that disconnects does not end its wait.</summary>
    private const int WaitingChangesMax = 256;

    private const int BackoffStepMilliseconds = 4;

    // Serialises changes, so that the requests of one gateway do not compete for the head. Taken before _gate.
    private readonly SemaphoreSlim _changing = new(1);

    // Serialises reads and commits, so that an older state never replaces a newer one.
    private readonly SemaphoreSlim _gate = new(1);

    // Guards the two expiry times. Taken after _gate.
    private readonly Lock _expiryGate = new();

    // When the copy expires for lack of a change: one noted after the latest read began, and one noted before.
    private long _expiryOfNoted = long.MaxValue;
    private long _expiryOfReading = long.MaxValue;
    private long _expiry = long.MaxValue;

    private volatile AccountState _state = new(new IamAccount(owner), IamHead.None, 0);
    private long _readsBegun;
    private long _lastRead;
    private int _waitingChanges;

    public IamAccount Current => _state.Account;

    /// <summary>The version of the head's setting that <see cref="Current"/> reflects.</summary>
    public ulong Version => _state.Version;

    /// <summary>
    /// When <see cref="Current"/> stops deciding access, on the clock of <see cref="NoteChange"/>;
    /// <see cref="long.MaxValue"/> if it lacks no noted change.
    /// </summary>
    public long Expiry => Volatile.Read(ref _expiry);

    /// <summary>Lets the copy expire unless a read that begins after this call succeeds.</summary>
    public void NoteChange(long expiry)
    {
        lock (_expiryGate)
        {
            SetExpiriesLocked(Math.Min(_expiryOfNoted, expiry), _expiryOfReading);
        }
    }

    /// <summary>
    /// Waiting callers share one read. Otherwise an account's requests would delay the loop that follows revocations.
    /// </summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<IamAccount> ReadAsync(ISystemSettings settings, CancellationToken token)
    {
        long arrival = Interlocked.Read(ref _readsBegun);
        await _gate.WaitAsync(token);
        try
        {
            if (_lastRead <= arrival)
            {
                long read = Interlocked.Increment(ref _readsBegun);
                await LoadAsync(settings, token);
                _lastRead = read;
            }

            return Current;
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Runs a transaction; see <see cref="IamStore"/>.</summary>
    public async ValueTask<T> ChangeAsync<T>(
        ISystemSettings settings, string? source, Func<IamEdit, ValueTask<T>> change, CancellationToken token)
    {
        await WaitToChangeAsync(token);
        try
        {
            return await RetryAsync(settings, source, change, token);
        }
        finally
        {
            _changing.Release();
        }
    }

    private async ValueTask LoadAsync(ISystemSettings settings, CancellationToken token)
    {
        lock (_expiryGate)
        {
            SetExpiriesLocked(long.MaxValue, _expiry);
        }

        _state = await new AccountLog(settings, owner).ReadAsync(_state, token);
        lock (_expiryGate)
        {
            SetExpiriesLocked(_expiryOfNoted, long.MaxValue);
        }
    }

    private void SetExpiriesLocked(long ofNoted, long ofReading)
    {
        (_expiryOfNoted, _expiryOfReading) = (ofNoted, ofReading);
        Volatile.Write(ref _expiry, Math.Min(ofNoted, ofReading));
    }

    private async ValueTask WaitToChangeAsync(CancellationToken token)
    {
        try
        {
            if (Interlocked.Increment(ref _waitingChanges) > WaitingChangesMax)
            {
                throw new IOException("Too many changes of the account's IAM entities are waiting.");
            }

            await _changing.WaitAsync(token);
        }
        finally
        {
            Interlocked.Decrement(ref _waitingChanges);
        }
    }

    private async ValueTask<T> RetryAsync<T>(
        ISystemSettings settings, string? source, Func<IamEdit, ValueTask<T>> change, CancellationToken token)
    {
        var log = new AccountLog(settings, owner);
        for (int attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            var edit = new IamEdit(await ReadAsync(settings, token), source);
            T result = await change(edit);
            if (edit.Changes.Count == 0 || await TryCommitAsync(log, edit, token))
            {
                return result;
            }

            int pause = RandomNumberGenerator.GetInt32(attempt * BackoffStepMilliseconds);
            await Task.Delay(TimeSpan.FromMilliseconds(pause), TimeProvider.System, token);
        }

        throw IamErrors.Concurrent("Too many concurrent changes to the account's IAM entities. Try again.");
    }

    private async ValueTask<bool> TryCommitAsync(AccountLog log, IamEdit edit, CancellationToken token)
    {
        AccountState? next;
        await _gate.WaitAsync(token);
        try
        {
            next = _state.Account == edit.Before ? await log.TryCommitAsync(_state, edit, token) : null;
            _state = next ?? _state;
        }
        finally
        {
            _gate.Release();
        }

        if (next is not null)
        {
            // The change is durable. If this fails, the next transaction applies the writes.
            await log.ApplyAsync(next.Head!, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return next is not null;
    }
}
