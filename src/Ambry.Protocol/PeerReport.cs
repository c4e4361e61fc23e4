namespace Ambry.Protocol;

/// <summary>A process's status report for operators, which the network carries without reading it.</summary>
/// <param name="Error">BadRequest from a release without reports; Busy from a process that is starting.</param>
public sealed record PeerReport(PeerError Error, ReadOnlyMemory<byte> Json = default);
