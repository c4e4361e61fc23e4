namespace Ambry.Log;

/// <summary>
/// A record's header. A record has up to four parts, each with its own length and CRC-32C, so that one part can be read
/// and verified alone. Layout: docs/formats.md, "Log record".
/// </summary>
/// <param name="Kind">Defined by the log's owner, 1 to 255; never 0.</param>
/// <param name="Lsn">Log sequence number: starts at 1, one more for each record of the log, never reused.</param>
public readonly record struct LogRecordHeader(byte Kind, long Lsn, LogPartLengths Lengths, LogPartChecksums Checksums);

/// <summary>Bytes of each part; 0 for an absent one.</summary>
public readonly record struct LogPartLengths(int Part0, int Part1, int Part2, int Part3);

/// <summary>CRC-32C of each part.</summary>
public readonly record struct LogPartChecksums(uint Part0, uint Part1, uint Part2, uint Part3);
