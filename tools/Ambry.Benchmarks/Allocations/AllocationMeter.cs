using System.Reflection;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks.Allocations;

/// <summary>
/// Measures the bytes that one call of each benchmark allocates on all threads; nothing else runs in the process. A
/// benchmark returns an int or a ValueTask of one, so that the call itself does not allocate.
/// </summary>
internal static class AllocationMeter
{
    // A new store grows its tables and buffers during the first few hundred writes.
    private const int CallsToWarmUp = 500;
    private const int CallsInRound = 100;

    // A timer or a shard flush may allocate in some rounds, so the minimum counts.
    private const int Rounds = 5;

    /// <summary>Bytes per call by "Class.Method".</summary>
    public static async Task<SortedDictionary<string, long>> MeasureAllAsync()
    {
        var bytes = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var type in typeof(AllocationMeter).Assembly.GetExportedTypes())
        {
            var benchmarks = MethodsWith<BenchmarkAttribute>(type);
            if (benchmarks.Count == 0)
            {
                continue;
            }

            object instance = Activator.CreateInstance(type)!;
            await CallAsync<GlobalSetupAttribute>(instance);
            foreach (var method in benchmarks)
            {
                bytes[$"{type.Name}.{method.Name}"] = await MeasureAsync(instance, method);
            }

            await CallAsync<GlobalCleanupAttribute>(instance);
        }

        return bytes;
    }

    private static List<MethodInfo> MethodsWith<T>(Type type)
        where T : Attribute =>
        [.. type.GetMethods().Where(method => method.IsDefined(typeof(T)))];

    private static async Task CallAsync<T>(object instance)
        where T : Attribute
    {
        foreach (var method in MethodsWith<T>(instance.GetType()))
        {
            if (method.Invoke(instance, null) is Task task)
            {
                await task;
            }
        }
    }

    private static async Task<long> MeasureAsync(object instance, MethodInfo method)
    {
        if (method.ReturnType == typeof(int))
        {
            var call = method.CreateDelegate<Func<int>>(instance);
            return Least(() => Count(call));
        }

        var callAsync = method.CreateDelegate<Func<ValueTask<int>>>(instance);
        long least = long.MaxValue;
        await CountAsync(callAsync, CallsToWarmUp);
        for (int round = 0; round < Rounds; round++)
        {
            least = Math.Min(least, await CountAsync(callAsync, CallsInRound));
        }

        return least;
    }

    private static long Least(Func<long> count)
    {
        count();
        return Enumerable.Range(0, Rounds).Min(_ => count());
    }

    private static long Count(Func<int> call)
    {
        long before = GC.GetTotalAllocatedBytes(precise: true);
        for (int i = 0; i < CallsInRound; i++)
        {
            call();
        }

        return (GC.GetTotalAllocatedBytes(precise: true) - before) / CallsInRound;
    }

    private static async Task<long> CountAsync(Func<ValueTask<int>> call, int calls)
    {
        long before = GC.GetTotalAllocatedBytes(precise: true);
        for (int i = 0; i < calls; i++)
        {
            await call();
        }

        return (GC.GetTotalAllocatedBytes(precise: true) - before) / calls;
    }
}
