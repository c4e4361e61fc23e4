using System.Buffers;
using Ambry.Sites.Group;

namespace Ambry.Sites.Wire;

/// <summary>
/// Calls one peer, at the address that last answered. A call fails with an <see cref="IOException"/> once the peer has
/// been silent for its limit. Thread safe.
/// </summary>
/// <param name="guard">Null before this store has joined.</param>
internal sealed class SiteClient(SiteServices services, SiteMember member, RollbackGuard? guard = null)
{
    public static readonly TimeSpan ContentLimit = TimeSpan.FromSeconds(20);

    /// <summary>How often a client's request may wait for a peer that did not answer.</summary>
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(5);

    private volatile SiteMember _member = member;
    private volatile bool _isDown;
    private volatile PeerContact? _contact;
    private int _address;
    private long _probedAt;
    private long _heardAt;

    public SiteMember Member
    {
        get => _member;
        set
        {
            if (value.Addresses[0] != Interlocked.Exchange(ref _member, value).Addresses[0])
            {
                Volatile.Write(ref _address, 0);
            }
        }
    }

    public string Name => _member.Name;

    /// <summary>Null until the peer has answered this process.</summary>
    public PeerContact? Contact => _contact;

    /// <summary>Whether the last call got no answer.</summary>
    public bool IsDown => _isDown;

    /// <summary>Whether any call has had an answer lately, although an impatient one may have failed since.</summary>
    public bool WasHeardWithin(TimeSpan span) =>
        Volatile.Read(ref _heardAt) is not 0 and var at && services.Time.GetElapsedTime(at) < span;

    /// <summary>Whether a client's request should try the peer: always if it is up, and else now and then.</summary>
    public bool IsWorthTrying()
    {
        long last = Volatile.Read(ref _probedAt);
        return !_isDown || (services.Time.GetElapsedTime(last) >= ProbePause
            && Interlocked.CompareExchange(ref _probedAt, services.Time.GetTimestamp(), last) == last);
    }

    /// <summary>
    /// Asks for no version, and returns whether the peer has answered. A failure moves on to the next address, but
    /// keeps no client's request from trying.
    /// </summary>
    public async ValueTask<bool> GreetAsync(CancellationToken token)
    {
        int tried = Volatile.Read(ref _address);
        var apart = new SiteClient(services, _member, guard) { _address = tried, _contact = _contact };
        try
        {
            await apart.CallAsync(SiteCalls.Find, new FindRequest([]), token);
            _contact = apart._contact;
            return true;
        }
        catch (IOException)
        {
            Interlocked.CompareExchange(ref _address, apart._address, tried);
            return false;
        }
    }

    public ValueTask<TReply> CallAsync<TRequest, TReply>(
        SiteCall<TRequest, TReply> call, TRequest request, CancellationToken token) =>
        CallAsync(call, request, TimeSpan.FromSeconds(call.LimitSeconds), token);

    public async ValueTask<TReply> CallAsync<TRequest, TReply>(
        SiteCall<TRequest, TReply> call, TRequest request, TimeSpan limit, CancellationToken token)
    {
        var (own, message) = (guard?.HeaderFor(_member), SiteJson.Write(request, call.Request));
        long sentAt = services.Time.GetTimestamp();
        await using Stream reply = await OpenAsync(call.Name, own?.AddTo(message) ?? message, limit, token);
        var bytes = new ArrayBufferWriter<byte>();
        for (int read = 1; read > 0; bytes.Advance(read))
        {
            read = await WithinAsync(limit, stop => reply.ReadAsync(bytes.GetMemory(4096), stop), token);
        }

        var header = SiteHeader.Find(bytes.WrittenSpan);
        var (now, duration) = (services.Time.GetUtcNow(), services.Time.GetElapsedTime(sentAt));
        if (header is null && own?.Seen is not null)
        {
            // The snapshot of a machine also brings its earlier release back. Another gateway may be upgraded.
            Volatile.Write(ref _address, (Volatile.Read(ref _address) + 1) % _member.Addresses.Count);
            throw new IOException("it runs an earlier release than before, which cannot detect a rollback; upgrade it");
        }

        bool isCurrent = header is null || guard is null || await guard.AcceptAsync(_member, header, token);
        _contact = PeerContact.After(_contact, header, now, duration);
        return isCurrent
            ? SiteJson.Read(bytes.WrittenSpan, call.Reply)
            : throw new IOException("this site was rolled back");
    }

    public ValueTask<Stream> OpenAsync(IReadOnlyList<ContentRange> ranges, CancellationToken token) => OpenAsync(
        SiteCalls.Content, SiteJson.Write(
            new ContentRequest(ranges), SiteJson.Default.ContentRequest), ContentLimit, token);

    /// <inheritdoc cref="ContentFrames.ReadAsync"/>
    public async ValueTask<int> ReadFrameAsync(Stream input, Memory<byte> buffer, CancellationToken token)
    {
        int length = await WithinAsync(ContentLimit, stop => ContentFrames.ReadAsync(input, buffer, stop), token);
        services.Metrics.Received(Name, Math.Max(0, length));
        return length;
    }

    private async ValueTask<Stream> OpenAsync(string operation, byte[] request, TimeSpan limit, CancellationToken token)
    {
        var (peer, tried) = (_member, Volatile.Read(ref _address));
        string address = peer.Addresses[tried % peer.Addresses.Count];
        try
        {
            return await WithinAsync(
                limit, stop => services.Link.CallAsync(address, peer.Fingerprint, operation, request, stop), token);
        }
        catch (IOException)
        {
            // A gateway that refuses may have lost its own metadata store.
            Interlocked.CompareExchange(ref _address, (tried + 1) % peer.Addresses.Count, tried);
            throw;
        }
    }

    private async ValueTask<T> WithinAsync<T>(
        TimeSpan limit, Func<CancellationToken, ValueTask<T>> step, CancellationToken token)
    {
        using var timer = new CancellationTokenSource(limit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, timer.Token);
        try
        {
            T result = await step(either.Token);
            _isDown = false;
            Volatile.Write(ref _heardAt, services.Time.GetTimestamp());
            return result;
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            _isDown = fault is not SiteRefusedException;
            Volatile.Write(ref _probedAt, services.Time.GetTimestamp());
            if (fault is SiteRefusedException)
            {
                throw;
            }

            throw new IOException(timer.IsCancellationRequested ? "it does not answer" : fault.Message, fault);
        }
    }
}
