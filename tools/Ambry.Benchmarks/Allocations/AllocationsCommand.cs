namespace Ambry.Benchmarks.Allocations;

/// <summary>
/// `allocations check FILE` compares with a budget; `allocations write FILE` saves the current values as the budget.
/// </summary>
internal static class AllocationsCommand
{
    public const string Verb = "allocations";

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is not ["check" or "write", string path])
        {
            await Console.Error.WriteLineAsync($"Usage: {Verb} check FILE, or: {Verb} write FILE.");
            return 2;
        }

        var measured = await AllocationMeter.MeasureAllAsync();
        if (arguments[0] == "write")
        {
            await AllocationBudget.WriteAsync(path, measured);
            return 0;
        }

        string[] faults = [.. AllocationBudget.Compare(measured, await AllocationBudget.ReadAsync(path))];
        foreach (string fault in faults)
        {
            await Console.Out.WriteLineAsync(fault);
        }

        return faults.Length == 0 ? 0 : 1;
    }
}
