using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Undo;
using Ambry.Router;

namespace Ambry.Integration.Tests.Admin;

/// <summary>The content of released rows, each test in a store of its own.</summary>
public sealed class UndoReleaseTests : IAsyncLifetime
{
    private readonly InProcessServer _server = new();

    private ShardedMetadataStore Store => _server.Node.MetadataStore.Store!;

    private SignedClient Client => new(_server);

    public async Task InitializeAsync()
    {
        await _server.StartAsync();
        await SendAsync("PUT", "/bucket");
        await SendAsync("PUT", "/other");
    }

    public Task DisposeAsync() => _server.DisposeAsync().AsTask();

    [Fact]
    public async Task A_repeated_erasure_remembers_every_object_that_a_copy_holds()
    {
        await SendAsync("PUT", "/other/live", [1]);
        await Parallel.ForAsync(0, 1600, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (number, _) =>
        {
            await CopyAsync("/other/live", $"/bucket/{number:d4}");
            await SendAsync("DELETE", $"/bucket/{number:d4}");
        });

        (await EraseAsync("bucket", 1)).ShouldContain("held by copies 1600");
        string again = await EraseAsync("bucket", 1);

        again.ShouldContain("held by copies 1600");
        await SendAsync("DELETE", "/other/live");
        await EraseAsync("--all", 0);
        (await Store.Settings.ListAsync("undo-held", default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_erasure_of_a_deleted_bucket_can_be_repeated_and_warns_of_nothing_else()
    {
        await DeleteCopiedAsync([1]);
        await SendAsync("DELETE", "/bucket");
        await EraseAsync("bucket", 1);

        string again = await EraseAsync("bucket", 1);

        again.ShouldContain("content of bucket/key");
        again.ShouldNotContain("may stay");
        await ControlAsync("undo erase --all --yes", 0);
        (await EraseAsync("--all", 1)).ShouldContain("content of bucket/key");
    }

    [Fact]
    public async Task An_erasure_fails_while_the_disks_retain_the_content_of_the_last_copy()
    {
        await DeleteCopiedAsync(TestContent.Bytes(1, TestContent.Chunk + 1));
        await SendAsync("DELETE", "/other/copy");
        await EraseAsync("other", 1);
        await TrimAsync();

        string again = await EraseAsync("other", 1);

        again.ShouldContain("the disks retain the content of other/copy");
        (await EraseAsync("bucket/else", 0)).ShouldMatch("bucket: content .* deleted before .* may stay");
        await EraseAsync("--all", 0);
    }

    [Fact]
    public async Task A_slow_reader_gets_the_object_whose_blob_was_deleted_meanwhile()
    {
        // More than the sockets' buffers hold, so that the end is still in the store when its key is gone.
        byte[] large = TestContent.Bytes(5, 12 * TestContent.Chunk);
        await SendAsync("PUT", "/bucket/key", large);
        var bucket = (await Store.FindBucketAsync("bucket", default))!;
        var blob = (await Store.FindObjectAsync(bucket, new("key"u8.ToArray()), default)).Version!.Blob.Id;
        await using var connection = await RawConnection.OpenAsync(_server);
        await connection.SendAsync(SignedClient.Head(Client.Sign("GET", "/bucket/key"), null));
        (await connection.ReceiveHeadAsync()).ShouldStartWith("HTTP/1.1 200");

        await SendAsync("DELETE", "/bucket/key");
        await TrimAsync();
        await Poll.UntilAsync(
            async () => (await _server.Node.Router!.GetPropertiesAsync(blob, default)).Error == RouterError.NotFound,
            Poll.Limit,
            "the blob is not deleted");

        (await connection.ReceiveBodyAsync(large.Length)).AsSpan().SequenceEqual(large).ShouldBeTrue();
        (await Client.SendAsync("GET", "/bucket/key")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task A_restore_requests_a_backup()
    {
        await DeleteCopiedAsync([1]);
        await ControlAsync("mapping backups take", 0);
        var catalogs = new BackupCatalogStore(Store, TimeProvider.System);

        await ControlAsync("undo restore bucket", 0);

        var catalog = await catalogs.ReadAsync(default);
        (catalog.Lacks(masterKeys: null) || catalog.Attempts > 0 || catalog.Early is not null).ShouldBeTrue();
    }

    /// <summary>Releases all rows, as a store does whose rows exceed their limit.</summary>
    private async Task TrimAsync()
    {
        foreach (var tally in (await TrashSweep.ReadAsync(Store, default)).Tallies)
        {
            await Store.Trash.SweepAsync(tally, DateTimeOffset.MaxValue, long.MaxValue, isEarly: true, default);
        }
    }

    private async Task DeleteCopiedAsync(byte[] content)
    {
        await SendAsync("PUT", "/bucket/key", content);
        await CopyAsync("/bucket/key", "/other/copy");
        await SendAsync("DELETE", "/bucket/key");
    }

    private async Task CopyAsync(string source, string path) =>
        (await Client.SendAsync("PUT", path, headers: [("x-amz-copy-source", source)])).Status.ShouldBe(200);

    private async Task SendAsync(string method, string path, byte[]? body = null) =>
        (await Client.SendAsync(method, path, body: body)).Status.ShouldBeOneOf(200, 204);

    private Task<string> EraseAsync(string path, int exit) =>
        ControlAsync($"undo erase {path} --overwrite --yes", exit);

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(_server.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);
}
