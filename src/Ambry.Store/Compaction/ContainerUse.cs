namespace Ambry.Store.Compaction;

/// <summary>One container's usage of a store: the blobs that compaction would keep, and their record bytes.</summary>
public readonly record struct ContainerUse(ushort Account, ushort Container, long Blobs, long ValidBytes);
