namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The last log entry in a state that was installed.</summary>
internal readonly record struct InstalledSnapshot(long Index, long Term);
