using Ambry.Bench.Engine;
using Ambry.Metadata;

namespace Ambry.Bench.MetadataStore;

/// <summary>What the cases of one run share.</summary>
/// <param name="Folder">An empty folder on the disk that is measured; removed at the end.</param>
/// <param name="Keys">How many keys the cases load that are not told by the figure itself.</param>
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

/// <summary>A mapping under load: one member, or however many stand behind the store.</summary>
internal interface IMetadataHost : IAsyncDisposable
{
    IMetadataStore Store { get; }
}

/// <summary>Opens a mapping in a folder of its own; the second number is of its shards.</summary>
internal delegate ValueTask<IMetadataHost> OpenMetadata(
    string folder, int shards, TimeProvider time, CancellationToken token);
