using Ambry.Metadata;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects;

/// <summary>
/// The time for object locks. It compares the wall clock with the monotonic clock. After a jump, new retentions start
/// at the later of the two and old ones end by the earlier, so no jump shortens a lock. A jump that lasts a day is
/// accepted as a correction. Thread safe, guarded by <c>_gate</c>.
/// </summary>
/// <param name="stepMax">If given, steps up to this length are no jumps, and do not add up to one.</param>
internal sealed class LockClock(TimeProvider time, ILogger logger, TimeSpan? stepMax = null)
{
    /// <summary>The two clocks are read one after the other and have different resolutions.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    /// <summary>Long enough for an operator to see the warning.</summary>
    private static readonly TimeSpan AcceptedAfter = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly long _started = time.GetTimestamp();
    private DateTimeOffset _startedAt = time.GetUtcNow();
    private (TimeSpan By, TimeSpan SeenAt)? _jump;

    /// <summary>Whether the wall clock has jumped forward, and that is not accepted yet.</summary>
    public bool IsAhead() => time.GetUtcNow() - Read().Earliest > (stepMax ?? Tolerance);

    public LockCheck Check(bool bypassesGovernance) => new(Read().Earliest, bypassesGovernance);

    /// <summary>The fields of a new version, with the bucket's default unless they have a retention.</summary>
    public IReadOnlyList<VersionField> ApplyDefault(BucketRecord bucket, IReadOnlyList<VersionField> fields)
    {
        if (BucketLock.Of(bucket) is not { } configuration)
        {
            return fields;
        }

        var own = ObjectLock.Of(fields);
        return (own with { Retention = own.Retention ?? configuration.RetentionFrom(Read().Latest) }).AddTo(fields);
    }

    private (DateTimeOffset Earliest, DateTimeOffset Latest) Read()
    {
        lock (_gate)
        {
            var (wall, elapsed) = (time.GetUtcNow(), time.GetElapsedTime(_started));
            var steady = _startedAt + elapsed;
            var by = wall - steady;
            if (by.Duration() <= (stepMax ?? Tolerance))
            {
                (_startedAt, _jump) = (stepMax is null ? _startedAt : wall - elapsed, null);
                return (wall, wall);
            }

            if (_jump is not { } known || (known.By - by).Duration() > (stepMax ?? Tolerance))
            {
                _jump = (by, elapsed);
                Log.ClockJumped(logger, by);
            }
            else if (elapsed - known.SeenAt >= AcceptedAfter)
            {
                (_startedAt, _jump) = (wall - elapsed, null);
                return (wall, wall);
            }

            return wall < steady ? (wall, steady) : (steady, wall);
        }
    }
}
