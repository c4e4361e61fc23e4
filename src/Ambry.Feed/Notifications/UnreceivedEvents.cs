using Ambry.Feed.Targets;

namespace Ambry.Feed.Notifications;

/// <summary>Counts the events that a server drops, and logs one of them a minute. Thread safe.</summary>
internal sealed class UnreceivedEvents(IEventTarget server, FeedServices services, string target) : IEventTarget
{
    private long _loggedMinute = -1;

    public bool Reconnects => server.Reconnects;

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        try
        {
            await server.SendAsync(message, token);
        }
        catch (UnreceivedException dropped) when (!message.IsTest)
        {
            services.Metrics.Attempted(target, "unreceived");
            long minute = services.Time.GetUtcNow().UtcTicks / TimeSpan.TicksPerMinute;
            if (Interlocked.Exchange(ref _loggedMinute, minute) != minute)
            {
                Log.EventUnreceived(services.Logger, target, dropped.Message);
            }
        }
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
