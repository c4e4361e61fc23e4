namespace Ambry.Objects;

/// <summary>The time as the metadata store keeps it: in whole milliseconds. Thread safe.</summary>
internal sealed class ObjectClock(TimeProvider time)
{
    public DateTimeOffset Now() => DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds());
}
