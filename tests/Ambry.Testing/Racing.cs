namespace Ambry.Testing;

public static class Racing
{
    /// <summary>Runs work on threads of its own, which start together. It rethrows their exceptions.</summary>
    public static void Run(int threads, Action<int> work)
    {
        using var start = new Barrier(threads);
        var faults = new Exception?[threads];
        List<Thread> running = [.. Enumerable.Range(0, threads).Select(number => new Thread(() => RunOne(number)))];
        running.ForEach(thread => thread.Start());
        running.ForEach(thread => thread.Join());
        if (faults.Any(fault => fault is not null))
        {
            throw new AggregateException(faults.OfType<Exception>());
        }

        void RunOne(int number)
        {
            start.SignalAndWait();
            try
            {
                work(number);
            }
            catch (Exception fault)
            {
                faults[number] = fault;
            }
        }
    }
}
