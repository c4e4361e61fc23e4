using Ambry.Metadata;
using Ambry.Tests.Metadata.Raft;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The common behaviour over a real group of three members.</summary>
public sealed class OverRaft(MetadataGroup group, ITestOutputHelper output) : StoreSource
{
    // Each step is a round to two others. Other stores run the long sequences.
    public override int RandomSteps => 80;

    public override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) => group.UseAsync(options);

    public override ValueTask CloseAsync()
    {
        output.WriteLine(group.TakeLog());
        return group.ClearAsync();
    }

    public override int NextSeed() => group.NextSeed();

    [CollectionDefinition(nameof(OverRaft))]
    public sealed class SharedGroup : ICollectionFixture<MetadataGroup>;

    [Collection(nameof(OverRaft))]
    public sealed class ObjectTests(MetadataGroup group, ITestOutputHelper output)
        : ObjectBehaviour(new OverRaft(group, output));

    [Collection(nameof(OverRaft))]
    public sealed class BucketTests(MetadataGroup group, ITestOutputHelper output)
        : BucketBehaviour(new OverRaft(group, output));

    [Collection(nameof(OverRaft))]
    public sealed class ReferenceTests(MetadataGroup group, ITestOutputHelper output)
        : ReferenceBehaviour(new OverRaft(group, output));

    [Collection(nameof(OverRaft))]
    public sealed class UploadTests(MetadataGroup group, ITestOutputHelper output)
        : UploadBehaviour(new OverRaft(group, output));

    [Collection(nameof(OverRaft))]
    public sealed class VersionTests(MetadataGroup group, ITestOutputHelper output)
        : VersionBehaviour(new OverRaft(group, output));

    [Collection(nameof(OverRaft))]
    public sealed class RandomTests(MetadataGroup group, ITestOutputHelper output)
        : RandomBehaviour(new OverRaft(group, output));
}
