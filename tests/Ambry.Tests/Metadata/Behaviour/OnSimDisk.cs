using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The local store on a disk in memory.</summary>
public sealed class OnSimDisk : StoreSource
{
    private LocalMetadataStore? _store;

    public override async ValueTask<IMetadataStore> OpenAsync(MetadataOptions options) =>
        _store = await LocalMetadataStore.OpenAsync(
            new SimDisk(), "meta", options, TimeProvider.System, NullLoggerFactory.Instance, default);

    public override ValueTask CloseAsync() => _store!.DisposeAsync();

    public sealed class ObjectTests() : ObjectBehaviour(new OnSimDisk());

    public sealed class BucketTests() : BucketBehaviour(new OnSimDisk());

    public sealed class ReferenceTests() : ReferenceBehaviour(new OnSimDisk());

    public sealed class UploadTests() : UploadBehaviour(new OnSimDisk());

    public sealed class VersionTests() : VersionBehaviour(new OnSimDisk());

    public sealed class RandomTests() : RandomBehaviour(new OnSimDisk());
}
