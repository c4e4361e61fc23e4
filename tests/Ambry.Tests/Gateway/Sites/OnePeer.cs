using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using Shouldly;

namespace Ambry.Tests.Gateway.Sites;

/// <summary>Another site. It has the versions that a test has moved out of the gateway's bucket.</summary>
internal sealed class OnePeer : IPeerSites
{
    private readonly Dictionary<string, PeerVersion> _versions = [];

    public string? WritingSite { get; set; }

    public int Questions { get; private set; }

    public bool IsContentLost { get; set; }

    public int Fetches { get; private set; }

    public bool TakesRemovals { get; set; }

    public bool IsFirstCopy { get; set; }

    public bool HasOutdatedRights { get; set; }

    /// <summary>Runs once a question has its answer.</summary>
    public Action? AfterFind { get; set; }

    /// <summary>Moves the current version of a key here, and returns its id.</summary>
    public async Task<string> TakeAsync(GatewayWorld world, string key, string caller = GatewayWorld.AccessKey)
    {
        var (metadata, router) = (world.Store.Metadata, world.Store.Router);
        var bucket = (await metadata.FindBucketAsync("bucket", default))!;
        var version = (await metadata.FindObjectAsync(bucket, Metadata.MetadataSamples.Key(key), default)).Version!;
        var stored = new MemoryStream();
        var opened =
            await router.OpenReadAsync(version.Blob.Id, 0, SiteContent.StoredBytesOf(version), ReadScope.Live, default);
        await using var reader = opened.Reader!;
        while (await reader.ReadAsync(default) is { IsEmpty: false } block)
        {
            stored.Write(block.Span);
        }

        var moved = new PeerVersion(
            version with { Blob = new BlobReference(default) },
            (offset, length) => new Content(this, stored.ToArray().AsMemory((int)offset, (int)length)));
        string id = VersionIds.Format(version);
        (await world.SendAsync("DELETE", $"/bucket/{key}", [("versionId", id)], accessKey: caller))
            .Status.ShouldBe(204);
        _versions[key] = moved;
        return id;
    }

    public bool Asks(BucketRecord bucket) => true;

    /// <summary>No version ever arrives.</summary>
    public ValueTask<ObjectVersion?> FetchAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, TimeSpan limit, CancellationToken token)
    {
        Fetches++;
        var found = _versions.GetValueOrDefault(key.ToString())?.Version;
        return new(found is not null && selector?.Matches(found) != false ? found : null);
    }

    public ValueTask<bool> TryRemoveAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token) =>
        new(TakesRemovals && _versions.Remove(key.ToString()));

    public ValueTask<bool> WaitForCopyAsync(BucketRecord bucket, TimeSpan limit, CancellationToken token) =>
        new(!IsFirstCopy);

    public void Show(string key, string asKey) => _versions[asKey] = _versions[key];

    public string? FindWritingSite(BucketRecord bucket) => bucket.Name == "bucket" ? WritingSite : null;

    public ValueTask<PeerVersion?> FindAsync(
        BucketRecord bucket, ObjectKey key, VersionRef? selector, CancellationToken token)
    {
        Questions++;
        var found = _versions.GetValueOrDefault(key.ToString());
        AfterFind?.Invoke();
        return new(found is not null && selector?.Matches(found.Version) != false ? found : null);
    }

    /// <summary>Its blocks do not end where the frames of encrypted content do.</summary>
    private sealed class Content(OnePeer peer, ReadOnlyMemory<byte> rest) : IBlobReader
    {
        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            var block = rest[..Math.Min(rest.Length, 10_007)];
            rest = rest[block.Length..];
            return peer.IsContentLost ? throw new IOException("the link is cut") : new(block);
        }

        public ValueTask DisposeAsync() => default;
    }
}
