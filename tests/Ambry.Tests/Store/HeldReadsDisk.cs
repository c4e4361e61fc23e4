using Ambry.Disks;
using Ambry.Testing;

namespace Ambry.Tests.Store;

/// <summary>
/// A disk whose reads wait until somebody lets them go, one by one: for trying orders of events. Everything runs on the
/// caller's thread. Not thread safe.
/// </summary>
internal sealed class HeldReadsDisk(IDisk inner) : DelayedDisk(inner)
{
    private readonly List<TaskCompletionSource> _held = [];

    public bool HoldsReads { get; set; }

    public int Held => _held.Count;

    public void Release(int number)
    {
        TaskCompletionSource read = _held[number];
        _held.RemoveAt(number);
        read.SetResult();
    }

    protected override ValueTask WaitAsync() => ValueTask.CompletedTask;

    protected override ValueTask BeforeReadAsync()
    {
        if (!HoldsReads)
        {
            return ValueTask.CompletedTask;
        }

        var read = new TaskCompletionSource();
        _held.Add(read);
        return new ValueTask(read.Task);
    }
}
