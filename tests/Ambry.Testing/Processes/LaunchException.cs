namespace Ambry.Testing.Processes;

/// <summary>A process did not start, answer or end as expected.</summary>
public sealed class LaunchException(string message) : InvalidOperationException(message);
