using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Testing.Linearizability;

/// <summary>
/// Clients that read, list, and change a few names at once, with and without conditions, and write down what they
/// asked, when, and what they learnt. An answer that leaves the outcome open is written down as open and never asked
/// again. Thread safe.
/// </summary>
/// <param name="prefix">All names begin with it, and no others in the store do.</param>
public sealed class RegisterLoad(IRegisterStore store, int seed, string prefix = "")
{
    private const int Clients = 8;
    private const int Names = 24;

    private static readonly TimeSpan ProgressLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan AfterNoAnswer = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<string, ConcurrentQueue<RegisterOperation>> _histories = new(
        Enumerable.Range(0, Names).Select(number => $"{prefix}dir{number % 3}/name-{number:D2}").ToDictionary(
            name => name, _ => new ConcurrentQueue<RegisterOperation>()));

    private readonly ConcurrentDictionary<string, string> _values = [];
    private readonly ConcurrentQueue<string> _faults = [];
    private readonly SemaphoreSlim _progress = new(0);
    private readonly TimeProvider _time = TimeProvider.System;
    private int _number;
    private int _open;
    private volatile bool _isSpent;
    private long _lastChange = TimeProvider.System.GetTimestamp();
    private long _longestPause;

    /// <summary>What each client does by itself between two requests.</summary>
    public TimeSpan Think { get; init; }

    /// <summary>The load ends by itself when so many changes of one name have an open outcome: each doubles the orders
    /// that the search may have to look at.</summary>
    public int OpenOutcomesMax { get; init; } = int.MaxValue;

    /// <summary>Answers that no promise allows.</summary>
    public IReadOnlyCollection<string> Faults => _faults;

    /// <summary>Changes whose outcome is open.</summary>
    public int OpenOutcomes => _open;

    public int Operations => _histories.Values.Sum(history => history.Count);

    /// <summary>The longest time without an acknowledged change since this was last asked.</summary>
    public TimeSpan TakeLongestPause()
    {
        Interlocked.Exchange(ref _lastChange, _time.GetTimestamp());
        return new TimeSpan(Interlocked.Exchange(ref _longestPause, 0));
    }

    /// <summary>Goes on until the token stops it; what is under way is finished.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, Clients).Select(client => RunAsync(client, stop)));

    /// <summary>Waits until so many more changes were acknowledged.</summary>
    /// <exception cref="TimeoutException">None was for a long time.</exception>
    public async Task WaitForProgressAsync(int changes)
    {
        while (_progress.CurrentCount > 0 && await _progress.WaitAsync(TimeSpan.Zero))
        {
        }

        for (int i = 0; i < changes; i++)
        {
            if (!await _progress.WaitAsync(ProgressLimit))
            {
                throw new TimeoutException(
                    $"No change was acknowledged for {ProgressLimit}. Faults: {string.Join("; ", _faults.Take(5))}");
            }
        }
    }

    /// <summary>Reads every name once more, when nothing else runs, so that the history has an end.</summary>
    public async Task ReadAllAsync()
    {
        foreach (string name in _histories.Keys)
        {
            await ReadAsync(name);
        }

        await ListAsync();
    }

    /// <summary>What contradicts an order of the operations on each name; empty when there is one.</summary>
    public IReadOnlyList<string> FindViolations() =>
    [
        .. _histories.Select(pair => LinearizabilityChecker.FindViolation(pair.Key, pair.Value)).OfType<string>(),
    ];

    private async Task RunAsync(int client, CancellationToken stop)
    {
        var random = new Random(seed + client);
        string[] names = [.. _histories.Keys.Order(StringComparer.Ordinal)];
        string? seen = null;
        while (!stop.IsCancellationRequested && !_isSpent)
        {
            string name = names[random.Next(names.Length)];
            bool isAnswered = true;
            switch (random.Next(10))
            {
                case 0 or 1 or 2:
                    (isAnswered, seen) = await ReadAsync(name);
                    isAnswered = isAnswered
                        && (random.Next(2) == 0 || await WriteAsync(name, ifMatch: seen, ifAbsent: seen is null));
                    break;
                case 3 or 4:
                    isAnswered = await WriteAsync(name, ifMatch: null, ifAbsent: true);
                    break;
                case 5 or 6:
                    isAnswered = await WriteAsync(name, ifMatch: null, ifAbsent: false);
                    break;
                case 7 or 8:
                    isAnswered = await DeleteAsync(name);
                    break;
                default:
                    isAnswered = await ListAsync();
                    break;
            }

            // While nobody answers, every further change with an open outcome says less and costs more.
            TimeSpan pause = isAnswered ? Think : Think + AfterNoAnswer;
            if (pause > TimeSpan.Zero)
            {
                using var timer = new PeriodicTimer(pause);
                await timer.WaitForNextTickAsync(CancellationToken.None);
            }
        }
    }

    private async Task<(bool IsAnswered, string? Value)> ReadAsync(string name)
    {
        long start = Now();
        RegisterAnswer answer = await store.ReadAsync(name);
        NoteFault(answer.Fault);
        if (answer.Outcome == RegisterOutcome.Open)
        {
            return (false, null);
        }

        Note(name, new RegisterOperation(RegisterAction.Read, RegisterOutcome.Done, answer.Value, start, Now()));
        return (true, answer.Value);
    }

    private Task<bool> WriteAsync(string name, string? ifMatch, bool ifAbsent)
    {
        string value = $"{name} {Interlocked.Increment(ref _number)}";
        _values[ETagOf(value)] = value;
        string? etag = ifMatch is null ? null : ETagOf(ifMatch);
        return ChangeAsync(
            name, RegisterAction.Write, value, ifMatch, ifAbsent, () => store.WriteAsync(name, value, etag, ifAbsent));
    }

    private Task<bool> DeleteAsync(string name) => ChangeAsync(
        name, RegisterAction.Delete, null, null, ifAbsent: false, () => store.DeleteAsync(name));

    private async Task<bool> ChangeAsync(
        string name,
        RegisterAction action,
        string? value,
        string? ifMatch,
        bool ifAbsent,
        Func<Task<RegisterAnswer>> change)
    {
        long start = Now();
        RegisterAnswer answer = await change();
        NoteFault(answer.Fault);
        Note(name, new RegisterOperation(action, answer.Outcome, value, start, Now(), ifMatch, ifAbsent));
        switch (answer.Outcome)
        {
            case RegisterOutcome.Open:
                Interlocked.Increment(ref _open);
                _isSpent |= _histories[name].Count(made => made.Outcome == RegisterOutcome.Open) >= OpenOutcomesMax;
                return false;
            case RegisterOutcome.Done:
                NoteProgress();
                break;
            default:
                break;
        }

        return true;
    }

    /// <summary>A page is a read of every name, each at some moment while the request was under way.</summary>
    private async Task<bool> ListAsync()
    {
        long start = Now();
        RegisterListing page = await store.ListAsync(prefix);
        long end = Now();
        NoteFault(page.Fault);
        if (page.ETags is not { } seen)
        {
            return false;
        }

        foreach (string name in _histories.Keys)
        {
            string? value = seen.TryGetValue(name, out string? etag) ? _values.GetValueOrDefault(etag, etag) : null;
            Note(name, new RegisterOperation(RegisterAction.Read, RegisterOutcome.Done, value, start, end));
        }

        return true;
    }

    private void Note(string name, RegisterOperation operation) => _histories[name].Enqueue(operation);

    private void NoteFault(string? fault)
    {
        if (fault is not null)
        {
            _faults.Enqueue(fault);
        }
    }

    private void NoteProgress()
    {
        long now = _time.GetTimestamp();
        long pause = _time.GetElapsedTime(Interlocked.Exchange(ref _lastChange, now), now).Ticks;
        long longest = Interlocked.Read(ref _longestPause);
        while (pause > longest)
        {
            long found = Interlocked.CompareExchange(ref _longestPause, pause, longest);
            longest = found == longest ? pause : found;
        }

        _progress.Release();
    }

    private long Now() => _time.GetTimestamp();

    private static string ETagOf(string value) =>
        $"\"{Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(value)))}\"";
}
