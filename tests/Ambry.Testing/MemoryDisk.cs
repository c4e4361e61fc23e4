using Ambry.Disks;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Testing;

/// <summary>The members of <see cref="IDisk"/> that all disks in memory share. Not for decorators.</summary>
public abstract class MemoryDisk
{
    public void RequireFree(long bytes) => ((IDisk)this).ThrowIfLessFree(bytes);

    public ValueTask CallAsync(Action<IDisk> calls)
    {
        calls((IDisk)this);
        return ValueTask.CompletedTask;
    }

    /// <summary>The members of <see cref="IDiskFile"/> that their files share.</summary>
    protected abstract class MemoryFile
    {
        public virtual SafeFileHandle? HoldHandle() => null;

        public virtual void LetHandleGo()
        {
        }

        public virtual bool MayBeCached(long offset, int length) => true;

        public ValueTask AppendAndSyncAsync(
            long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, AppendBounds bounds, CancellationToken token) =>
            ((IDiskFile)this).WriteAndSyncAsync(offset, parts, token);
    }
}
