namespace Ambry.Protocol;

/// <summary>
/// A bug in the program's logic. It takes the affected replica or node out of service; no code may catch it and
/// continue.
/// </summary>
public sealed class InvariantViolationException(string expression)
    : Exception($"An invariant does not hold: {expression}.");
