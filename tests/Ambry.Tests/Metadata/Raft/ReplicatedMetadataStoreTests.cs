using Ambry.Metadata;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>The common behaviour over a real group of three members.</summary>
public sealed class ReplicatedMetadataStoreTests(MetadataGroup group)
    : MetadataStoreBehaviour(group.NextSeed()), IClassFixture<MetadataGroup>
{
    // Each step is a round to two others. Other stores run the long sequences.
    protected override int RandomSteps => 80;

    protected override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) => group.UseAsync(options);

    protected override ValueTask CloseAsync() => group.ClearAsync();
}
