namespace Ambry.Metadata.Storage;

/// <summary>Kinds of records in the node log. A single process writes batches; Raft groups write the others.</summary>
internal static class NodeLogKind
{
    public const byte Batch = 1;
    public const byte Entries = 2;
    public const byte Term = 3;
    public const byte Base = 4;
    public const byte Migration = 5;
}
