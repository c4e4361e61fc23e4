using Ambry.Feed.Delivery;
using Ambry.Feed.Purging;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Notifications;

/// <summary>
/// The connection to an event target. It opens with the first message, so a client library is loaded only when used,
/// and again after a failure. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class EventConnection(FeedServices services, TargetDefinition definition) : IAsyncDisposable
{
    private static readonly TimeSpan OpenLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(2);

    // A CDN's client limits each request, because a purge may wait longer for its turn.
    private readonly TimeSpan _sendLimit =
        definition.Cdn is null ? DeliverySettings.TimeoutOf(definition) : Timeout.InfiniteTimeSpan;

    private readonly Lock _gate = new();
    private Task<IEventTarget>? _open;

    /// <summary>Makes one attempt.</summary>
    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        Task<IEventTarget> open;
        lock (_gate)
        {
            open = _open ??= Task.Run(OpenAsync, CancellationToken.None);
        }

        using var limit = new CancellationTokenSource(_sendLimit, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        IEventTarget? target = null;
        try
        {
            target = await open.WaitAsync(either.Token);
            await target.SendAsync(message, either.Token).WaitAsync(either.Token);
        }
        catch (Exception fault) when (
            fault is not RejectedException && !token.IsCancellationRequested && target?.Reconnects != true)
        {
            await CloseAsync(open);
            if (target is null)
            {
                throw new TargetAwayException(fault);
            }

            throw;
        }
    }

    public async ValueTask DisposeAsync() => await CloseAsync(_open);

    private async Task<IEventTarget> OpenAsync()
    {
        using var limit = new CancellationTokenSource(OpenLimit, services.Time);
        TargetType type = services.TypeOf(definition.TypeName);
        TargetSettings settings = await services.PrepareCallAsync(definition, limit.Token);
        await TargetAddresses.CheckAsync(settings.Check(type), limit.Token);
        return type.CreateCdn is { } create
            ? new CdnTarget(services, definition, settings, create(settings))
            : new UnreceivedEvents(await type.OpenAsync!(settings, limit.Token), services, definition.Name);
    }

    /// <summary>Closes the connection unless another call has. One that hangs is left to close by itself.</summary>
    private async Task CloseAsync(Task<IEventTarget>? open)
    {
        lock (_gate)
        {
            if (open is null || _open != open)
            {
                return;
            }

            _open = null;
        }

        await Task.Run(async () => await (await open).DisposeAsync()).WaitAsync(CloseLimit, services.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
