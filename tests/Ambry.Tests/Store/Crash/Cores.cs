namespace Ambry.Tests.Store.Crash;

internal static class Cores
{
    /// <summary>
    /// For long parallel loops. Without a bound they take every pool thread, and the sockets of other tests time out.
    /// </summary>
    public static ParallelOptions OneThreadEach => new() { MaxDegreeOfParallelism = Environment.ProcessorCount };
}
