using Ambry.Metadata;
using Ambry.Testing.Metadata;

namespace Ambry.Tests.Metadata.Behaviour;

public sealed class InMemory : StoreSource
{
    private InMemoryMetadataStore? _store;

    public override ValueTask<IMetadataStore> OpenAsync(MetadataOptions options)
    {
        _store = InMemoryMetadataStore.Create(options);
        return ValueTask.FromResult<IMetadataStore>(_store);
    }

    public override ValueTask CloseAsync() => _store!.DisposeAsync();

    public sealed class ObjectTests() : ObjectBehaviour(new InMemory());

    public sealed class BucketTests() : BucketBehaviour(new InMemory());

    public sealed class ReferenceTests() : ReferenceBehaviour(new InMemory());

    public sealed class UploadTests() : UploadBehaviour(new InMemory());

    public sealed class VersionTests() : VersionBehaviour(new InMemory());

    public sealed class RandomTests() : RandomBehaviour(new InMemory());
}
