namespace Ambry.Node.Salvage;

/// <summary>Prints the lines of a salvage, and the present step while that takes long. Thread safe.</summary>
/// <param name="result">Prints a line of the result.</param>
/// <param name="remark">Prints a warning or the progress.</param>
internal sealed class SalvageOutput(Func<string, Task> result, Func<string, Task> remark)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile string _step = "reading the folders";

    public Func<string, Task> Result => result;

    public Func<string, Task> Remark => remark;

    public void Begin(string step) => _step = step;

    /// <summary>Prints the present step at intervals, until the work ends.</summary>
    public async Task FollowAsync(Task work, TimeProvider time)
    {
        while (!work.IsCompleted)
        {
            await work.WaitAsync(Interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (work.IsCompleted ? Task.CompletedTask : remark($"{_step}."));
        }

        await work;
    }
}
