using Ambry.Metadata;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>Opens one kind of store for one test. Its nested classes run the behaviours against that kind.</summary>
public abstract class StoreSource
{
    /// <summary>The length of a random sequence of changes.</summary>
    public virtual int RandomSteps => 400;

    public virtual int NextSeed() => 20;

    public abstract ValueTask<IMetadataStore> OpenAsync(MetadataOptions options);

    public abstract ValueTask CloseAsync();
}
