using Ambry.Metadata;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The model does what it is the measure of.</summary>
public sealed class InModel : StoreSource
{
    public override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) =>
        ValueTask.FromResult<IMetadataStore>(
            new ModelMetadataStore(options.ShardCount, options.BucketShardCount));

    public override ValueTask CloseAsync() => ValueTask.CompletedTask;

    public sealed class ObjectTests() : ObjectBehaviour(new InModel());

    public sealed class BucketTests() : BucketBehaviour(new InModel());

    public sealed class ReferenceTests() : ReferenceBehaviour(new InModel());

    public sealed class UploadTests() : UploadBehaviour(new InModel());

    public sealed class VersionTests() : VersionBehaviour(new InModel());

    public sealed class RandomTests() : RandomBehaviour(new InModel());
}
