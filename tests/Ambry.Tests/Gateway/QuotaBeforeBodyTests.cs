using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>A write beyond a quota stores nothing. The bucket has room for 100 bytes, of which 60 are in use.</summary>
public sealed class QuotaBeforeBodyTests : IAsyncLifetime
{
    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(new MetadataOptions());
    private GatewayWorld _world = null!;
    private BucketRecord _bucket = null!;
    private string _upload = "";

    public async Task InitializeAsync()
    {
        _world = await GatewayWorld.StartAsync(shards: _shards);
        await _world.CreateBucketAsync();
        await _world.SendAsync("PUT", "/bucket/old", body: new byte[50]);
        _upload = (await _world.SendAsync("POST", "/bucket/parts", [("uploads", "")])).Value("UploadId")!;
        await WriteAsync("same part", 10);
        _bucket = (await _shards.FindBucketAsync("bucket", default))!;
    }

    public async Task DisposeAsync()
    {
        await _world.DisposeAsync();
        await _shards.DisposeAsync();
    }

    [Theory]
    [InlineData("put", 40, false)]
    [InlineData("put", 40, true)]
    [InlineData("overwrite", 90, false)]
    [InlineData("part", 40, false)]
    [InlineData("part", 40, true)]
    [InlineData("same part", 50, false)]
    [InlineData("append", 40, false)]
    [InlineData("part copy", 40, false)]
    public async Task The_last_byte_fits_and_one_more_is_refused_unread(string write, int roomBytes, bool isOfOwner)
    {
        await (isOfOwner
            ? _shards.Quotas.SetAsync(_bucket.Owner, new Quota(100), default)
            : _shards.Quotas.SetAsync(_bucket, new Quota(100), default));

        await ShouldBeRefusedUnreadAsync(write, roomBytes + 1);
        (await WriteAsync(write, roomBytes)).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData("encrypting copy")]
    [InlineData("put")]
    public async Task An_object_too_many_is_refused_unread(string write)
    {
        await _shards.Quotas.SetAsync(_bucket, new Quota(Objects: 1), default);

        await ShouldBeRefusedUnreadAsync(write, 1);
        (await WriteAsync("part", 1)).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_versioned_append_needs_room_for_the_whole_object()
    {
        await _world.EnableVersioningAsync();
        await _shards.Quotas.SetAsync(_bucket, new Quota(111), default);

        await ShouldBeRefusedUnreadAsync("append", 2);
        (await WriteAsync("append", 1)).Status.ShouldBe(200);
    }

    private async Task ShouldBeRefusedUnreadAsync(string write, int bytes)
    {
        long before = _world.Store.ContentBytesRead;
        (await WriteAsync(write, bytes)).Code.ShouldBe("QuotaExceeded");
        _world.Store.ContentBytesRead.ShouldBe(before);
    }

    private Task<Answer> WriteAsync(string write, int bytes)
    {
        (string, string)[] part = [("partNumber", write == "same part" ? "1" : "2"), ("uploadId", _upload)];
        (string, string) source = ("x-amz-copy-source", "bucket/old");
        byte[] body = new byte[bytes];
        return write switch
        {
            "put" => _world.SendAsync("PUT", "/bucket/new", body: body),
            "overwrite" => _world.SendAsync("PUT", "/bucket/old", body: body),
            "append" => _world.SendAsync("PUT", "/bucket/old", [], [("x-amz-write-offset-bytes", "50")], body),
            "part copy" => _world.SendAsync(
                "PUT", "/bucket/parts", part, [source, ("x-amz-copy-source-range", $"bytes=0-{bytes - 1}")]),
            "encrypting copy" => _world.PutAsync("/bucket/new", "", source, ("x-amz-server-side-encryption", "AES256")),
            _ => _world.SendAsync("PUT", "/bucket/parts", part, body: body),
        };
    }
}
