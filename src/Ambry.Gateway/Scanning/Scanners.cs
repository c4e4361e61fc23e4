using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Scanning;

/// <summary>The scanners of a process, which its S3 gateway and its handle API share. Thread safe.</summary>
public sealed class Scanners : IDisposable
{
    private readonly Meter _meter = new(ScanMetrics.MeterName);
    private readonly ScanServices _services;

    // Only operators name scanners, so the names are few.
    private readonly ConcurrentDictionary<string, Scanner> _byName = new();

    /// <param name="connect">Throws an IOException if the scanner is unreachable.</param>
    /// <param name="findRecords">Null without a metadata store; throws an IOException until it is open.</param>
    public Scanners(
        ScanOptions options,
        Func<ScannerAddress, CancellationToken, ValueTask<Stream>> connect,
        TimeProvider time,
        ILogger logger,
        Func<IScannerRecords?> findRecords)
    {
        _services = new ScanServices(options, connect, new ScanMetrics(_meter), time, logger, findRecords);
        foreach (ScannerAddress address in options.Scanners)
        {
            _byName[address.Name] = new Scanner(address.Name, address, _services);
            _services.Metrics.Announce(address.Name);
        }

        _services.Metrics.Watch(() => options.Scanners.Select(one => (one.Name, Find(one.Name).Test!.Defect != null)));
    }

    public ScanOptions Options => _services.Options;

    /// <summary>The results of the last tests.</summary>
    public IEnumerable<ScannerDefect> Defects =>
        Options.Scanners.Select(one => Find(one.Name).Test!.Defect).OfType<ScannerDefect>();

    /// <summary>Connects at once, so that a refusal costs no upload. The caller disposes the scan.</summary>
    public async ValueTask<ContentScan> BeginAsync(ScanRequest request, CancellationToken token)
    {
        var scan = new ContentScan(Find(request.Rule.Scanner), request);
        await scan.OpenAsync(Options.Timeout, token);
        return scan;
    }

    /// <summary>Tests a scanner now. Returns null if it works, and else the fault.</summary>
    public async Task<string?> ProbeAsync(string name, CancellationToken token) =>
        Find(name).Test is { } test ? await test.RunAsync(isThorough: true, token) : Scanner.Unlisted;

    /// <summary>Tests only the scanners whose last test or scan failed, and returns those that still fail.</summary>
    public async Task<(string Scanner, string Fault)[]> ListOutagesAsync(CancellationToken token)
    {
        var faults = await Task.WhenAll(Options.Scanners.Select(one => Find(one.Name).Test!.FindOutageAsync(token)));
        return [.. Options.Scanners.Zip(faults).Where(one => one.Second is not null)
            .Select(one => (one.First.Name, one.Second!))];
    }

    /// <summary>Tests all scanners. Call it every <see cref="ScanOptions.TestInterval"/>.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        await Task.WhenAll(Options.Scanners.Select(one => Find(one.Name).Test!.RunAsync(isThorough: false, token)));
        return 0;
    }

    public void Dispose() => _meter.Dispose();

    private Scanner Find(string name) =>
        _byName.GetOrAdd(name, static (missing, services) => new Scanner(missing, address: null, services), _services);
}
