using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Scanning;

/// <summary>Opens and counts the connections to one scanner, and reports its verdicts. Thread safe.</summary>
/// <param name="address">Null if a rule names a scanner that this process lacks.</param>
internal sealed class Scanner(string name, ScannerAddress? address, ScanServices services)
{
    public const string Unlisted = "scan.scanners of this process does not list it";

    /// <summary>Allows two repeated SYNs. A dead host must not hold each upload for the whole timeout.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    /// <summary>Ends a probe before its admin call times out.</summary>
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(10);

    private readonly ScanSlots _slots = new(services.Options.ConnectionsMax);
    private bool _isUnavailable;
    private ScannerTest? _test;

    /// <summary>Null for a scanner that this process lacks.</summary>
    public ScannerTest? Test =>
        address is null ? null : LazyInitializer.EnsureInitialized(ref _test, () => new(this, address, services));

    /// <summary>Returns null within the limit.</summary>
    public ScanVerdict? CheckSize(long lengthBytes) => lengthBytes > services.Options.BytesMax
        ? new(ScanOutcome.TooLarge, $"the limit is {services.Options.BytesMax} bytes")
        : null;

    /// <summary>Returns either a connection for <see cref="CloseAsync"/>, or the reason why there is none.</summary>
    public async Task<(ScanConnection? Connection, ScanVerdict? Fault)> OpenAsync(
        ScanRequest request, TimeSpan timeout, CancellationToken token)
    {
        if (address is null)
        {
            return (null, new(ScanOutcome.Unavailable, Unlisted));
        }

        if (!_slots.TryTake(request))
        {
            return (null, new(ScanOutcome.Busy, "scan.connectionsMax allows no further connection"));
        }

        ScanConnection? connection = null;
        try
        {
            (connection, ScanVerdict? fault) = await ConnectAsync(timeout, token);
            return (connection, fault);
        }
        finally
        {
            if (connection is null)
            {
                _slots.Return(request);
            }
        }
    }

    public async Task<ScanVerdict> FinishAsync(ScanConnection connection, CancellationToken token)
    {
        long started = services.Time.GetTimestamp();
        ScanVerdict verdict = await connection.FinishAsync(token);
        services.Metrics.Waited(name, services.Time.GetElapsedTime(started));
        return await ReviewAsync(verdict, token);
    }

    /// <summary>Voids the approval of a scanner that fails its test.</summary>
    public async ValueTask<ScanVerdict> ReviewAsync(ScanVerdict verdict, CancellationToken token) =>
        verdict.IsApproval && await Test!.FindDoubtAsync(token) is { } doubt
            ? new(ScanOutcome.Unavailable, doubt)
            : verdict;

    /// <summary>Scans test content. It takes no slot, so that clients cannot keep a test from running.</summary>
    public async Task<ScanVerdict> ProbeAsync(IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        var (opened, verdict) = await ConnectAsync(ProbeLimit, CancellationToken.None);
        await using ScanConnection? connection = opened;
        using var rest = blocks.GetEnumerator();
        for (long started = services.Time.GetTimestamp(); verdict is null && rest.MoveNext();)
        {
            verdict = services.Time.GetElapsedTime(started) < ProbeLimit
                ? await connection!.SendAsync(rest.Current, CancellationToken.None)
                : new(ScanOutcome.Unavailable, "it takes content too slowly");
        }

        return verdict ?? await connection!.FinishAsync(CancellationToken.None);
    }

    public ValueTask CloseAsync(ScanRequest request, ScanConnection connection)
    {
        _slots.Return(request);
        return connection.DisposeAsync();
    }

    public void Record(ScanRequest request, ScanVerdict verdict)
    {
        bool isAccepted = request.Rule.Accepts(verdict.Outcome);
        services.Metrics.Count(name, verdict.Outcome, isAccepted);
        if (verdict.Outcome is ScanOutcome.Unavailable or ScanOutcome.Interrupted)
        {
            Test?.NoteFault();
            if (!Interlocked.Exchange(ref _isUnavailable, true))
            {
                Log.ScannerUnavailable(services.Logger, name, verdict.Detail);
            }
        }
        else if (verdict.Outcome == ScanOutcome.Clean && Interlocked.Exchange(ref _isUnavailable, false))
        {
            Log.ScannerBack(services.Logger, name);
        }

        if (verdict.Outcome == ScanOutcome.Rejected)
        {
            Log.ContentRejected(services.Logger, request.RequestId, name, verdict.Detail);
        }
        else if (isAccepted && verdict.Outcome != ScanOutcome.Clean)
        {
            Log.AcceptedUnscanned(services.Logger, request.RequestId, name, verdict.Detail);
        }
    }

    private async Task<(ScanConnection?, ScanVerdict?)> ConnectAsync(TimeSpan timeout, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(ConnectLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            Stream stream = await services.ConnectAsync(address!, either.Token);
            IScanProtocol protocol = address!.IsIcap ? new IcapProtocol(address.Url) : new ClamdProtocol();
            return (new ScanConnection(stream, protocol, timeout, services.Time), null);
        }
        catch (IOException fault)
        {
            return (null, new(ScanOutcome.Unavailable, fault.Message));
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return (null, new(ScanOutcome.Unavailable, $"no connection within {ConnectLimit.TotalSeconds} s"));
        }
    }
}

internal sealed record ScanServices(
    ScanOptions Options,
    Func<ScannerAddress, CancellationToken, ValueTask<Stream>> ConnectAsync,
    ScanMetrics Metrics,
    TimeProvider Time,
    ILogger Logger,
    Func<IScannerRecords?> FindRecords);
