using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The local store on real files.</summary>
public sealed class OnFiles : StoreSource
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-metadata-").FullName;
    private FileDisk? _disk;
    private LocalMetadataStore? _store;

    // Each step waits for a real sync. The same store runs the long sequences on a disk in memory.
    public override int RandomSteps => 60;

    public override async ValueTask<IMetadataStore> OpenAsync(MetadataOptions options)
    {
        _disk = new FileDisk(_root);
        return _store = await LocalMetadataStore.OpenAsync(
            _disk, "meta", options, TimeProvider.System, NullLoggerFactory.Instance, default);
    }

    public override async ValueTask CloseAsync()
    {
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }

        _disk?.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    public sealed class ObjectTests() : ObjectBehaviour(new OnFiles());

    public sealed class BucketTests() : BucketBehaviour(new OnFiles());

    public sealed class ReferenceTests() : ReferenceBehaviour(new OnFiles());

    public sealed class UploadTests() : UploadBehaviour(new OnFiles());

    public sealed class VersionTests() : VersionBehaviour(new OnFiles());

    public sealed class RandomTests() : RandomBehaviour(new OnFiles());
}
