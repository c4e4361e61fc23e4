using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Ambry.Testing.Router;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Gateway;

/// <summary>The object store under a gateway test: the real one, over a mapping and blobs in memory.</summary>
internal sealed class GatewayStore
{
    private readonly FaultyObjectStore _faults;
    private readonly InMemoryBlobRouter _router;

    /// <param name="shards">Holds the buckets and objects in place of the model.</param>
    public GatewayStore(TimeProvider time, IMetadataStore? shards = null)
    {
        var ids = new RandomIdSource();
        _router = new InMemoryBlobRouter(ids, time);
        Metadata = new ModelMetadataStore(shardCount: 4, bucketShards: 0);
        var quotas = (shards as ShardedMetadataStore)?.Quotas;
        var objects = new ObjectStore(
            shards ?? Metadata, _router, ids, time, NullLogger<ObjectStore>.Instance, quotas: quotas);
        Objects = FaultyObjectStore.Wrap(objects);
        Undo = shards is ShardedMetadataStore sharded ? objects.OpenUndo(sharded) : null;
        _faults = (FaultyObjectStore)Objects;
    }

    public ModelMetadataStore Metadata { get; }

    public InMemoryBlobRouter Router => _router;

    public IObjectStore Objects { get; }

    public ObjectUndo? Undo { get; }

    /// <summary>Answered by every operation on an object while it is set.</summary>
    public ObjectError Fault
    {
        set => _faults.Fault = value;
    }

    /// <summary>Thrown by every operation on an object while it is set.</summary>
    public Exception? Defect
    {
        set => _faults.Defect = value;
    }

    /// <summary>Runs when a bucket has been looked up, before what comes of that.</summary>
    public Action? AfterFindBucket
    {
        set => _faults.AfterFindBucket = value;
    }

    /// <summary>Runs when content has been stored and its name is about to be installed.</summary>
    public Func<Task>? BeforeInstall
    {
        set => _router.AfterPut = value;
    }

    /// <summary>After this many bytes a reader fails.</summary>
    public int? ReadFailsAfter
    {
        set => _router.ReadFailsAfter = value;
    }

    /// <summary>How many bytes of content were read by puts, also by those that failed.</summary>
    public long ContentBytesRead => _router.ContentBytesRead;

    public int OpenReaders => _router.OpenReaders;

    /// <summary>Another writer's change; not to be followed by <see cref="BeforeInstall"/>.</summary>
    public async Task ReplaceAsync(ObjectPath path, string text)
    {
        _router.AfterPut = null;
        var content = new ObjectContent(
            new MemoryStream(Encoding.ASCII.GetBytes(text)),
            text.Length,
            () => new ContentDigest("0123456789abcdef0123456789abcdef", []));
        var request = new PutObjectRequest("another", content, [], [], default) { Tags = [new("by", "another")] };
        var put = await Objects.PutObjectAsync(path, request, CancellationToken.None);
        if (put.Error != ObjectError.None)
        {
            throw new InvalidOperationException($"The other writer was answered {put.Error}.");
        }
    }
}
