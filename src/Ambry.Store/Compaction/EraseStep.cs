using Ambry.Protocol;

namespace Ambry.Store.Compaction;

/// <summary>The result of one step of a hard delete pass.</summary>
/// <param name="NextLsn">Where the next step continues.</param>
/// <param name="Bytes">Overwritten with zeros.</param>
public readonly record struct EraseStep(
    PeerError Error, long NextLsn = 0, int Erased = 0, long Bytes = 0, bool IsPassDone = false);
