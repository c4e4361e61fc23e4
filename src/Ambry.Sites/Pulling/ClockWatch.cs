using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;
using Microsoft.Extensions.Logging;

namespace Ambry.Sites.Pulling;

/// <summary>
/// Sets the shards' clocks back after a wall clock was ahead, so that "later" goes by the time again. One caller at a
/// time.
/// </summary>
internal sealed partial class ClockWatch(SiteServices services)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private (DateTimeOffset Wall, long Steady)? _checked;

    /// <summary>Reads the shards at the start, after a jump of the wall clock, and once a minute.</summary>
    public async ValueTask RunOnceAsync(CancellationToken token)
    {
        var now = services.Time.GetUtcNow();
        if (_checked is var (wall, steady) && services.Time.GetElapsedTime(steady) is var passed
            && passed < Interval && (now - wall - passed).Duration() < Stamps.LeadMax)
        {
            return;
        }

        long began = services.Time.GetTimestamp();
        var clock = Stamps.TimeOf(await services.Sites.ReadClockAsync(token));

        // A peer may still have a tombstone that is purged here, and new stamps must stay above it.
        var purge = await services.FindAsync(PurgeState.SettingName, SiteJson.Default.PurgeState, token);
        var limit = services.Time.GetUtcNow();
        if (purge?.PurgedBefore + Interval is { } purged && purged > limit)
        {
            limit = purged;
        }

        _checked = (now, began);
        if (clock - limit > Stamps.LeadMax)
        {
            // The second call finds a mark that was set between the first and the change.
            await services.LowerMarksAsync(Stamps.At(limit), token);
            await services.Sites.LimitClockAsync(Stamps.At(limit), token);
            await services.LowerMarksAsync(Stamps.At(limit), token);
            ClockWasAhead(services.Logger, clock - limit);
        }
    }

    [LoggerMessage(
        EventId = 9240,
        Level = LogLevel.Warning,
        Message = "The stamps of this site were {Lead} ahead of its clock, so a clock is or was wrong. "
            + "New writes go by this clock again.")]
    private static partial void ClockWasAhead(ILogger logger, TimeSpan lead);
}
