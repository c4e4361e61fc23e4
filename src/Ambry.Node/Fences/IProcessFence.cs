using Ambry.Metadata.Storage;

namespace Ambry.Node.Fences;

/// <summary>The fence of a process's only node, or the fences of all disks of its set. Thread safe.</summary>
internal interface IProcessFence
{
    /// <inheritdoc cref="Fence.LostKeys"/>
    IReadOnlyList<string> LostKeys { get; set; }

    /// <inheritdoc cref="MetadataCheck.Restored"/>
    RestoreMark? Restored { get; }

    /// <inheritdoc cref="MetadataCheck.HadRecords"/>
    bool HadRecords { get; }

    /// <summary>Records the present positions. A failure is logged: an older fence only detects less.</summary>
    Task AdvanceAsync();

    /// <summary>Waits until the metadata store records an accepted loss, before which no scan may run.</summary>
    Task WaitForMarkAsync(CancellationToken token);
}
