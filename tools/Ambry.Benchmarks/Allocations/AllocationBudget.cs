using System.Text.Json;

namespace Ambry.Benchmarks.Allocations;

/// <summary>
/// The bytes that a call of each benchmark may allocate, by its name; the content of benchmarks.json.
/// </summary>
internal static class AllocationBudget
{
    /// <summary>Tolerates 5% or one small object over the budget, because runtimes differ by that much.</summary>
    private const int ToleranceBytes = 32;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    public static async Task<SortedDictionary<string, long>> ReadAsync(string path)
    {
        await using var file = File.OpenRead(path);
        return await JsonSerializer.DeserializeAsync<SortedDictionary<string, long>>(file)
            ?? throw new InvalidDataException($"{path} holds no budget.");
    }

    public static Task WriteAsync(string path, SortedDictionary<string, long> bytes) =>
        File.WriteAllTextAsync(path, JsonSerializer.Serialize(bytes, Indented) + "\n");

    /// <summary>Compares measurements with the budget; one line per problem.</summary>
    public static IEnumerable<string> Compare(
        IReadOnlyDictionary<string, long> measured, IReadOnlyDictionary<string, long> budget)
    {
        foreach (var (name, bytes) in measured)
        {
            if (!budget.TryGetValue(name, out long allowed))
            {
                yield return $"{name} has no budget; it allocates {bytes:N0} bytes a call.";
            }
            else if (bytes > allowed + Math.Max(ToleranceBytes, allowed / 20))
            {
                yield return $"{name} allocates {bytes:N0} bytes a call, of a budget of {allowed:N0}.";
            }
        }

        foreach (string name in budget.Keys.Except(measured.Keys))
        {
            yield return $"{name} has a budget and is no benchmark.";
        }
    }
}
