using System.Runtime.InteropServices;
using Ambry.Disks;
using Ambry.Testing;
using Shouldly;

namespace Ambry.Tests.Disks;

public sealed class UnusedBuffersTests
{
    [LinuxFact("madvise")]
    public void Exactly_the_whole_pages_within_a_buffer_are_discarded()
    {
        int page = Environment.SystemPageSize;
        int[] sizes = [0, 1, page - 1, page, page + 1, (2 * page) - 1, 2 * page, 100_001, 5 << 20];
        byte[][] buffers = [.. sizes.Select(size => GC.AllocateArray<byte>(size, pinned: true))];
        Array.ForEach(buffers, buffer => Array.Fill(buffer, byte.MaxValue));

        Array.ForEach(buffers, UnusedBuffers.Discard);

        buffers.Select(buffer => buffer.Length).ShouldBe(sizes);
        foreach (byte[] buffer in buffers)
        {
            long start = Marshal.UnsafeAddrOfPinnedArrayElement(buffer, 0);
            bool IsWithin(long first) => first >= start && first + page <= start + buffer.Length;
            Enumerable.Range(0, buffer.Length)
                .Count(at => buffer[at] != (IsWithin((start + at) / page * page) ? 0 : byte.MaxValue)).ShouldBe(0);
        }
    }
}
