using System.Security.Cryptography;
using System.Text;

namespace Ambry.Gateway.Scanning;

/// <summary>
/// Tests whether a scanner finds the EICAR file. A scanner that has ever found it, or that must find it, has no clean
/// verdicts while it passes that file. Any other may have signatures of its own, so it is only reported. Thread safe:
/// <c>_gate</c> guards the running tests, which callers share.
/// </summary>
internal sealed class ScannerTest(Scanner scanner, ScannerAddress address, ScanServices services)
{
    /// <summary>A larger archive would not arrive within the limit of a probe.</summary>
    private const long ArchiveBytesMax = 256 << 20;

    private readonly Lock _gate = new();
    private readonly bool _isExempt = services.Options.EicarExempt.Contains(address.Name);
    private readonly string _setting = $"scanner/{address.Name}/"
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(address.Url.AbsoluteUri)), 0, 8);

    private Task<string?>? _running;
    private Task? _runningLarge;
    private volatile State _state;
    private volatile State _largeState;
    private volatile bool _mustFind = services.Options.EicarRequired.Contains(address.Name);
    private volatile bool _isRecalled;
    private volatile bool _isRecorded;
    private volatile bool _hasFailed;

    private enum State
    {
        /// <summary>At the start, and after a fault: the scanner may have restarted without its engine.</summary>
        Unknown,
        Finds,
        Passes,
    }

    /// <summary>Null unless the last test has shown that the scanner passes marked content.</summary>
    public ScannerDefect? Defect => (_state, _largeState) switch
    {
        (State.Passes, _) when _mustFind =>
            new(address.Name, "it passes the EICAR test file, so it counts as unavailable", IsUsed: false),
        (State.Passes, _) => new(
            address.Name,
            "it passes the EICAR test file, and is still used; list it in scan.eicarExempt if it lacks that signature",
            IsUsed: true)
        {
            IsAdvice = true,
        },
        (State.Finds, State.Passes) => new(
            address.Name, "it passes the EICAR test file in content within scan.bytesMax; lower that", IsUsed: true),
        _ => null,
    };

    public void NoteFault()
    {
        _hasFailed = true;
        Interlocked.CompareExchange(ref _state, State.Unknown, State.Finds);
    }

    /// <summary>Tests the scanner again if it has failed since its last test. Returns null if it answers.</summary>
    public async Task<string?> FindOutageAsync(CancellationToken token) =>
        _hasFailed && await RunSmallAsync().WaitAsync(token) is var fault && _hasFailed ? fault : null;

    /// <summary>Returns null if a clean verdict of the scanner counts, and else the reason.</summary>
    public async ValueTask<string?> FindDoubtAsync(CancellationToken token)
    {
        if (_isExempt || _state == State.Finds)
        {
            return null;
        }

        bool isKnown = _mustFind || _isRecalled || await TryRecallAsync(token);
        return isKnown && !_mustFind ? null
            : _state == State.Passes ? "it passes the EICAR test file"
            : await RunSmallAsync().WaitAsync(token);
    }

    /// <summary>Returns null for a scanner that works, and else the fault.</summary>
    /// <param name="isThorough">Whether the large archive is sent again although its result is known.</param>
    public async Task<string?> RunAsync(bool isThorough, CancellationToken token)
    {
        await TryRecallAsync(token);
        if (await RunSmallAsync().WaitAsync(token) is var fault && (fault is not null || _isExempt))
        {
            return fault;
        }

        if (!_isRecorded && await TryRecallAsync(token) && services.FindRecords() is { } records)
        {
            _isRecorded = await records.TryAddAsync(_setting, token);
        }

        if (isThorough || _largeState != State.Finds)
        {
            await RunLargeAsync().WaitAsync(token);
        }

        return Defect?.Text;
    }

    /// <summary>Reads whether any gateway has seen this scanner find the file.</summary>
    private async ValueTask<bool> TryRecallAsync(CancellationToken token)
    {
        try
        {
            if (!_isRecorded && services.FindRecords() is { } records && await records.HasAsync(_setting, token))
            {
                (_mustFind, _isRecorded) = (true, true);
            }

            return _isRecalled = true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private Task<string?> RunSmallAsync()
    {
        lock (_gate)
        {
            return _running = _running is { IsCompleted: false } ? _running : SendSmallAsync();
        }
    }

    private Task RunLargeAsync()
    {
        lock (_gate)
        {
            return _runningLarge = _runningLarge is { IsCompleted: false } ? _runningLarge : SendLargeAsync();
        }
    }

    private async Task<string?> SendSmallAsync()
    {
        // A scanner that rejects everything has not found anything.
        ScanVerdict harmless = await scanner.ProbeAsync([TestFiles.Harmless]);
        if (!harmless.IsApproval || _isExempt)
        {
            NoteFault();
            _hasFailed = harmless.Outcome != ScanOutcome.Clean;
            return _hasFailed ? harmless.Detail : null;
        }

        ScanVerdict marked = await scanner.ProbeAsync([TestFiles.Eicar]);
        _hasFailed = false;
        switch (marked)
        {
            case { Outcome: ScanOutcome.Rejected }:
                (_mustFind, _state) = (true, State.Finds);
                return null;
            case { IsApproval: true }:
                if (Interlocked.Exchange(ref _state, State.Passes) != State.Passes)
                {
                    Log.ScannerBroken(services.Logger, address.Name, Defect!.Text);
                }

                return Defect!.Text;
            default:
                NoteFault();
                return $"no verdict on the EICAR test file: {marked.Detail}";
        }
    }

    /// <summary>A scanner that opens no archives, or that reports its limit, shows no defect.</summary>
    private async Task SendLargeAsync()
    {
        long size = Math.Min(services.Options.BytesMax, ArchiveBytesMax);
        ScanOutcome small = (await scanner.ProbeAsync(TestFiles.ArchiveOf(0))).Outcome;
        bool opensArchives = small == ScanOutcome.Rejected;
        _largeState = (opensArchives ? (await scanner.ProbeAsync(TestFiles.ArchiveOf(size))).Outcome : small) switch
        {
            ScanOutcome.Clean when opensArchives => State.Passes,
            ScanOutcome.Unavailable or ScanOutcome.Interrupted => _largeState,
            _ => State.Finds,
        };
    }
}
