using Ambry.Metadata;
using Ambry.Tests.Metadata.Raft;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The common behaviour over a real group of three members.</summary>
public sealed class OverRaft(MetadataGroup group) : StoreSource
{
    // Each step is a round to two others. Other stores run the long sequences.
    public override int RandomSteps => 80;

    public override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) => group.UseAsync(options);

    public override ValueTask CloseAsync() => group.ClearAsync();

    public override int NextSeed() => group.NextSeed();

    [CollectionDefinition(nameof(OverRaft))]
    public sealed class SharedGroup : ICollectionFixture<MetadataGroup>;

    [Collection(nameof(OverRaft))]
    public sealed class ObjectTests(MetadataGroup group) : ObjectBehaviour(new OverRaft(group));

    [Collection(nameof(OverRaft))]
    public sealed class BucketTests(MetadataGroup group) : BucketBehaviour(new OverRaft(group));

    [Collection(nameof(OverRaft))]
    public sealed class ReferenceTests(MetadataGroup group) : ReferenceBehaviour(new OverRaft(group));

    [Collection(nameof(OverRaft))]
    public sealed class UploadTests(MetadataGroup group) : UploadBehaviour(new OverRaft(group));

    [Collection(nameof(OverRaft))]
    public sealed class VersionTests(MetadataGroup group) : VersionBehaviour(new OverRaft(group));

    [Collection(nameof(OverRaft))]
    public sealed class RandomTests(MetadataGroup group) : RandomBehaviour(new OverRaft(group));
}
