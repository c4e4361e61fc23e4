using Ambry.Disks;

namespace Ambry.Testing;

/// <content>What a disk's files do: each call under the disk's lock.</content>
public sealed partial class SimDisk
{
    private sealed class File(SimDisk disk, SimNode node, string path) : MemoryFile, IDiskFile
    {
        private bool _closed;
        private bool _isDropped;

        public long LengthBytes
        {
            get
            {
                lock (disk._gate)
                {
                    ThrowIfUnusable();
                    return node.Current.Length;
                }
            }
        }

        public bool OverwritesInPlace => !disk.CopiedPaths.Contains(path);

        public int InPlaceBytesMin => disk.InPlaceBytesMin;

        public bool TryReadCached(long offset, Memory<byte> destination, out int count)
        {
            count = 0;
            if (_isDropped || disk.IsCached?.Invoke(path) != true)
            {
                return false;
            }

            lock (disk._gate)
            {
                count = node.Current.Read(offset, destination.Span);
                return true;
            }
        }

        public void DropCached() => _isDropped = true;

        public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            return disk.ReadBarrier is { IsCompleted: false } barrier
                ? ReadLaterAsync(barrier, offset, destination, token)
                : ValueTask.FromResult(Read(offset, destination));
        }

        private async ValueTask<int> ReadLaterAsync(
            Task barrier, long offset, Memory<byte> destination, CancellationToken token)
        {
            // Only a read that waits in a queue can be withdrawn.
            await (disk.ReadBacklog > TimeSpan.Zero ? barrier.WaitAsync(token) : barrier);
            return Read(offset, destination);
        }

        private int Read(long offset, Memory<byte> destination)
        {
            lock (disk._gate)
            {
                ThrowIfUnusable();
                if (disk.ReadFault?.Invoke(path) is { } fault)
                {
                    throw fault;
                }

                if (disk.BadSector is { } bad && bad.Path == path && offset < bad.To
                    && offset + destination.Length > bad.From)
                {
                    throw new DiskException(DiskFault.Device, "unreadable sector", null);
                }

                return node.Current.Read(offset, destination.Span);
            }
        }

        public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            byte[] bytes = GatheredWrite.Join(parts);
            lock (disk._gate)
            {
                ThrowIfUnusable();
                disk.Writes++;
                bool stops = disk.MutatingCalls + 1 == disk.StopAtCall;
                if (stops)
                {
                    // The call in flight when the machine stops may reach the disk in part: a crash tears it.
                    node.Write(offset, bytes);
                }

                disk.Count();
                if (disk.WriteFault?.Invoke(path) is { } fault)
                {
                    throw fault;
                }

                long grows = disk.CopiesOnWrite || node.Current.Length < disk.InPlaceBytesMin
                    ? bytes.Length
                    : Math.Max(0, offset + bytes.Length - node.TakenBytes);
                long free = disk.CapacityBytes - disk._tree.TakenBytesOf(disk.CapacityBytes, excluded: null);
                if (grows > free)
                {
                    if (disk.CopiesOnWrite)
                    {
                        node.Write(offset, bytes[..(int)Math.Max(0, free / 2)]);
                    }

                    throw new DiskFullException("The simulated disk is full.", null);
                }

                node.Write(offset, bytes);
                disk.BytesWritten += bytes.Length;
                disk.CallBegun?.Invoke(disk.MutatingCalls);
            }

            return ValueTask.CompletedTask;
        }

        public async ValueTask SyncAsync(CancellationToken token)
        {
            token.ThrowIfCancellationRequested();
            Task? barrier;
            int pending;
            lock (disk._gate)
            {
                ThrowIfUnusable();
                disk.Mutate();
                disk.Syncs++;
                barrier = disk.SyncBarrier;
                pending = node.PendingCount;
                disk.SyncBegun?.Invoke(disk.Syncs);
            }

            if (barrier is not null)
            {
                await barrier;
            }

            lock (disk._gate)
            {
                ThrowIfUnusable();
                if (disk.SyncFault?.Invoke(path) is { } fault)
                {
                    if (disk.FailedSyncForgets)
                    {
                        node.Forget(pending);
                    }

                    throw fault is DiskFullException
                        ? new DiskFullException(fault.Message, fault) { IsOfSync = true }
                        : fault;
                }

                // Only what was written before the sync began is promised.
                node.Sync(pending);
            }
        }

        public void Preallocate(long bytes)
        {
            lock (disk._gate)
            {
                ThrowIfUnusable();
                disk.ThrowIfReadOnly();
                long others = disk._tree.TakenBytesOf(disk.CapacityBytes, excluded: node);
                if (disk.KeepsReservations)
                {
                    // Like ext4, it keeps what it could take before it found that to be too little.
                    node.ReservedBytes = Math.Max(node.ReservedBytes, Math.Min(bytes, disk.CapacityBytes - others));
                }

                if (others + bytes > disk.CapacityBytes)
                {
                    throw new DiskFullException("The simulated disk is full.", null);
                }
            }
        }

        public void Truncate(long bytes)
        {
            lock (disk._gate)
            {
                ThrowIfUnusable();
                disk.Mutate();
                node.Truncate(bytes);
                node.ReservedBytes = 0;
            }
        }

        public void Dispose() => _closed = true;

        private void ThrowIfUnusable()
        {
            disk.ThrowIfDead();
            ObjectDisposedException.ThrowIf(_closed, this);
        }
    }
}
