using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>One folder of a running set. Only its <see cref="DiskSupervisor"/> changes it; any thread reads.</summary>
internal sealed class SetSlot(SetFolder folder)
{
    private volatile RosterEntry? _entry;
    private volatile SetNode? _open;
    private volatile string? _fault;

    public SetFolder Folder => folder;

    /// <summary>The node whose disk this is. While it is set, the folder is locked and gets the shared files.</summary>
    public RosterEntry? Entry
    {
        get => _entry;
        set => _entry = value;
    }

    /// <summary>Null unless the node serves.</summary>
    public SetNode? Open
    {
        get => _open;
        set => _open = value;
    }

    /// <inheritdoc cref="FolderReport.Fault"/>
    public string? Fault
    {
        get => _fault;
        set => _fault = value;
    }

    /// <summary>The size of the file system when the disk was last admitted.</summary>
    public long TotalBytes { get; set; }

    public bool Has(DataNodeId node) => _entry?.Node == node;
}
