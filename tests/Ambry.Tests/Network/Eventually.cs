using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;

namespace Ambry.Tests.Network;

/// <summary>Waits for what another thread or the kernel brings about.</summary>
internal static class Eventually
{
    public static async Task ShouldBeTrueAsync(Func<bool> condition, string what)
    {
        long start = RunningTime.Instance.GetTimestamp();
        while (!condition())
        {
            (RunningTime.Instance.GetElapsedTime(start) < NetworkKit.Patience).ShouldBeTrue(what);
            await Pauses.ForAsync(1);
        }
    }

    /// <summary>Ends a test that would wait for ever.</summary>
    public static Task<T> InTimeAsync<T>(this Task<T> task) => task.WaitAsync(NetworkKit.Patience);

    public static Task InTimeAsync(this Task task) => task.WaitAsync(NetworkKit.Patience);

    public static Task<T> InTimeAsync<T>(this ValueTask<T> task) => task.AsTask().WaitAsync(NetworkKit.Patience);
}
