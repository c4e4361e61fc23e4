using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Metadata.Raft.Groups;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Node;

/// <summary>
/// All that a process takes from its surroundings. A simulation replaces these parts and nothing else; see
/// docs/adr/0166-the-whole-store-on-one-thread.md. Immutable.
/// </summary>
/// <param name="Filters">The memory for the Bloom filters of all stores in the process.</param>
internal sealed record Machine(
    TimeProvider Time,
    IIdSource Ids,
    IFileSystem Files,
    IPeerTransport Peers,
    ConsensusFactory Consensus,
    FilterBudget Filters)
{
    public static readonly Machine Real = new(
        TimeProvider.System,
        new RandomIdSource(),
        SystemFiles.Instance,
        new TcpTransport(),
        DotNextConsensus.Create,
        new FilterBudget(MemoryBudget.OfProcess.IndexFilterBytes));

    /// <summary>
    /// Wraps each disk of blobs or metadata, for example to inject faults. A disposable wrapper is disposed instead of
    /// the disk.
    /// </summary>
    public Func<IFolderDisk, IDisk> Layer { get; init; } = disk => disk;

    /// <summary>Opens a folder with the default limits. Creates it when it is missing.</summary>
    public IFolderDisk Open(string folder) => Files.Open(folder, new FileDiskOptions());
}
