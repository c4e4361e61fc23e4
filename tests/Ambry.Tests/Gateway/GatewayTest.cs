using Ambry.Gateway;
using Ambry.Metadata;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>A test with a gateway of its own.</summary>
public abstract class GatewayTest : IAsyncLifetime
{
    private GatewayWorld? _world;

    private protected GatewayWorld World => _world ?? throw new InvalidOperationException("Not started.");

    private protected virtual GatewayOptions Options => new();

    /// <summary>Holds the buckets and objects in place of the world's model.</summary>
    private protected virtual IMetadataStore? Shards => null;

    public async Task InitializeAsync()
    {
        _world = await GatewayWorld.StartAsync(Options, shards: Shards);
        await PrepareAsync();
    }

    public async Task DisposeAsync() => await World.DisposeAsync();

    private protected virtual Task PrepareAsync() => World.CreateBucketAsync();
}
