using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>
/// Feeds mutated samples to a target on a thread of its own, and collects undeclared exceptions, hangs and excessive
/// allocations. The seed and its number determine a case. Used once.
/// </summary>
internal sealed class MutationRun(MutationTarget target, int seed)
{
    /// <summary>Beyond twice the allocations of the valid sample. Short-lived objects count too.</summary>
    private const long SpareBytes = 1 << 20;
    private const long BytesPerInputByte = 512;

    /// <summary>The first use of a code path fills caches, so a smaller excess counts only if it comes twice.</summary>
    private const long WarmUpBytes = 16 << 20;

    /// <summary>Small, so that unbounded recursion ends the process with an input of moderate size.</summary>
    private const int StackBytes = 512 * 1024;

    private readonly Sample[] _lots = [.. target.Samples.SelectMany(one => Enumerable.Repeat(one, one.Weight))];
    private readonly ConcurrentDictionary<string, string> _faults = [];
    private volatile Case? _running;

    /// <summary>Waits for the run's thread. A case hangs if it lasts through a whole wait.</summary>
    public Func<Thread, bool> Wait { get; init; } = thread => thread.Join(TimeSpan.FromSeconds(30));

    public int Accepted { get; private set; }

    public int Refused { get; private set; }

    /// <summary>Returns the first case of each kind of fault.</summary>
    public string[] Run(IEnumerable<int> numbers)
    {
        var thread = new Thread(() => Feed(numbers), StackBytes) { IsBackground = true };
        thread.Start();
        for (Case? before = null; !Wait(thread); before = _running)
        {
            if (before is not null && ReferenceEquals(before, _running))
            {
                Report(before, "hangs");
                break;
            }
        }

        return [.. _faults.Values];
    }

    private void Feed(IEnumerable<int> numbers)
    {
        Dictionary<Sample, long> usual = [];
        foreach (Sample sample in target.Samples)
        {
            var valid = new Case(null, sample, sample.Valid);
            if (Read(valid).IsAccepted == false)
            {
                Report(valid, $"refuses the valid {sample.Name}");
            }

            usual[sample] = Read(valid).Bytes;
        }

        foreach (int number in numbers)
        {
            // Neighbouring seeds of Random give related sequences.
            var random = new Random(BitConverter.ToInt32(SHA256.HashData(Encoding.ASCII.GetBytes($"{seed} {number}"))));
            Sample sample = _lots[random.Next(_lots.Length)];
            var one = new Case(number, sample, new Mutator(random).Mutate(sample.Valid));
            long limit = (2 * usual[sample]) + sample.FixedBytes + SpareBytes + (BytesPerInputByte * one.Input.Length);
            (bool? isAccepted, long bytes) = Read(one);
            Accepted += isAccepted == true ? 1 : 0;
            Refused += isAccepted == false ? 1 : 0;
            if (bytes > limit + WarmUpBytes || (bytes > limit && Read(one).Bytes > limit))
            {
                Report(one, $"allocates too much for {sample.Name}", $"{bytes} bytes");
            }
        }
    }

    private (bool? IsAccepted, long Bytes) Read(Case one)
    {
        _running = one;
        long before = GC.GetAllocatedBytesForCurrentThread();
        bool isAccepted;
        try
        {
            isAccepted = one.Sample.ReadAsync(one.Input).GetAwaiter().GetResult();
        }
        catch (Exception fault) when (target.IsRefusal(fault))
        {
            isAccepted = false;
        }
        catch (Exception fault)
        {
            string? place = Array.Find($"{fault}".Split('\n'), line => line.Contains(" at Ambry."));
            Report(one, $"throws {fault.GetType().Name} {place?.Trim()}", $"{fault}");
            return (null, 0);
        }

        return (isAccepted, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private void Report(Case one, string kind, string detail = "") => _faults.TryAdd(
        kind,
        $"AMBRY_TEST_SEED={seed} AMBRY_MUTATION_CASE={one.Number} {kind}\n{one.Sample.Name}, {one.Input.Length} bytes: "
        + string.Concat(one.Input.Take(1000).Select(b => b is >= 32 and < 127 ? $"{(char)b}" : $"\\x{b:x2}"))
        + $"\n{detail}");

    private sealed record Case(int? Number, Sample Sample, byte[] Input);
}
