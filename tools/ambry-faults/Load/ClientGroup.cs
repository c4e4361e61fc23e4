namespace Ambry.Faults.Load;

/// <summary>The connections and the waits of the clients of one gateway. Thread safe.</summary>
/// <param name="Machine">The machine that they use; null if the store has no other.</param>
internal sealed record ClientGroup(string? Machine, S3Client S3, WaitMeter Waits);
