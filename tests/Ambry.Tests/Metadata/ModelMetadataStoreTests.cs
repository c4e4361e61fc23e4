using Ambry.Metadata;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata;

/// <summary>The model does what it is the measure of.</summary>
public sealed class ModelMetadataStoreTests : MetadataStoreBehaviour
{
    protected override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) =>
        ValueTask.FromResult<IMetadataStore>(
            new ModelMetadataStore(options.ShardCount, options.BucketShardCount));

    protected override ValueTask CloseAsync() => ValueTask.CompletedTask;
}
