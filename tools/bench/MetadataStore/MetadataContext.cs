using Ambry.Bench.Engine;
using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>The state shared by the cases of one run.</summary>
/// <param name="Folder">An empty folder on the disk that is measured; removed at the end.</param>
/// <param name="Keys">The key count for cases that do not define their own.</param>
internal sealed record MetadataContext(
    string Folder, bool Quick, int Rounds, int Shards, int Keys, Report Report, TimeProvider Time)
{
    /// <summary>How long one measurement runs.</summary>
    public TimeSpan Length => TimeSpan.FromMilliseconds(Quick ? 200 : 3000);

    public string NewFolder(string name)
    {
        string folder = Path.Combine(Folder, name);
        Directory.CreateDirectory(folder);
        return folder;
    }
}

/// <summary>One group of figures.</summary>
internal interface IMetadataCase
{
    string Name { get; }

    Task RunAsync(MetadataContext context, CancellationToken token);
}

/// <summary>A metadata store under test, with one or more Raft members.</summary>
internal interface IMetadataHost : IAsyncDisposable
{
    IMetadataStore Store { get; }
}

/// <summary>Opens a metadata store with the given shard count in its own folder.</summary>
internal delegate ValueTask<IMetadataHost> OpenMetadata(
    string folder, int shards, TimeProvider time, CancellationToken token);
