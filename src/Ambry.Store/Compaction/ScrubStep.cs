using Ambry.Protocol;

namespace Ambry.Store.Compaction;

/// <summary>The result of one step of a scrub pass.</summary>
/// <param name="Bytes">Read from the disk and verified.</param>
/// <param name="IsPassDone">Whether the next step begins a new pass.</param>
public readonly record struct ScrubStep(
    PeerError Error, long Bytes = 0, int Records = 0, int Damaged = 0, bool IsPassDone = false);
