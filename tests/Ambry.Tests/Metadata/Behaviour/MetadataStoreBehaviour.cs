using Ambry.Metadata;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>Promises of every metadata store; each <see cref="StoreSource"/> runs them.</summary>
public abstract class MetadataStoreBehaviour(StoreSource source) : MetadataStoreTest(source.NextSeed())
{
    protected StoreSource Source => source;

    protected override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) => source.OpenAsync(options);

    protected override ValueTask CloseAsync() => source.CloseAsync();
}
