using Ambry.Disks;
using Ambry.Metadata.Storage.Engine;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

/// <summary>A full disk where overwriting takes room, between a commit and the next start.</summary>
public sealed class PageFileTests
{
    private readonly SimDisk _disk = new();

    [Fact]
    public async Task A_commit_that_found_no_room_is_read_after_a_start_and_applied_when_there_is_some()
    {
        using (PageFile pages = await OpenAsync())
        {
            Write(pages, 0, 1);
            Write(pages, 1, 1);
            await pages.CommitAsync(default);
            pages.FinishCommit();
            Write(pages, 1, 2);
            Write(pages, 2, 2);

            // The redo file counts from its third sync on; what is left is to overwrite the data file.
            _disk.SyncBegun = _ => (_disk.CopiesOnWrite, _disk.CapacityBytes) =
                pages.IsStaging ? (false, long.MaxValue) : (true, _disk.UsedBytes + 100);
            await Should.ThrowAsync<DiskFullException>(() => pages.CommitAsync(default));
            pages.IsSealed.ShouldBeTrue();
        }

        _disk.SyncBegun = null;
        using (PageFile pages = await OpenAsync())
        {
            Read(pages).ShouldBe([1, 2, 2]);
            Should.Throw<DiskFullException>(() => Write(pages, 0, 3));
            Read(pages).ShouldBe([1, 2, 2]);

            _disk.CapacityBytes = long.MaxValue;
            Write(pages, 0, 3);
            Read(pages).ShouldBe([3, 2, 2]);
            await pages.CommitAsync(default);
            pages.FinishCommit();
        }

        using PageFile after = await OpenAsync();
        Read(after).ShouldBe([3, 2, 2]);
    }

    private static void Write(PageFile pages, long page, byte value)
    {
        byte[] content = new byte[PageFile.PageBytes];
        content.AsSpan().Fill(value);
        pages.Write(page, content);
    }

    private static byte[] Read(PageFile pages)
    {
        byte[] first = new byte[pages.LengthBytes / PageFile.PageBytes];
        for (int page = 0; page < first.Length; page++)
        {
            byte[] content = new byte[PageFile.PageBytes];
            pages.Read(page, content);
            content.ShouldAllBe(value => value == content[0]);
            first[page] = content[0];
        }

        return first;
    }

    private async Task<PageFile> OpenAsync() =>
        await PageFile.OpenAsync(_disk.Open("data", create: true), _disk.Open("redo", create: true), 0, default);
}
