using Ambry.Sites.Control;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>Follows the versions and the control state of one peer until it is disposed. Thread safe.</summary>
internal sealed class PeerWorker : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly SiteServices _services;
    private readonly CancellationTokenSource _stop = new();
    private readonly ControlCopier _control;
    private readonly string?[] _faults = new string?[3];
    private readonly Task _running;

    public PeerWorker(SiteServices services, Membership membership, VersionCopier copier, SiteClient peer)
    {
        (_services, Peer, _control) = (services, peer, new ControlCopier(services, membership, peer));
        _running = Task.WhenAll(
            RepeatAsync(
                0, "versions", note => PeerSession.RunAsync(services, membership, copier, peer, note, _stop.Token)),
            RepeatAsync(1, "buckets and users", note => _control.RunAsync(() => note(null), _stop.Token)),
            RepeatAsync(2, "first copy", _ => FirstCopy.WatchAsync(services, peer.Member, _stop.Token)));
    }

    public SiteClient Peer { get; }

    /// <inheritdoc cref="ControlCopier.AppliedEpoch"/>
    public long AppliedEpoch => _control.AppliedEpoch;

    public PeerTrouble Trouble =>
        new(Volatile.Read(ref _faults[0]), Volatile.Read(ref _faults[1]), _control.Notes, _control.Condition);

    public async ValueTask DisposeAsync()
    {
        _stop.Cancel();
        await _running;
        _stop.Dispose();
    }

    private async Task RepeatAsync(int slot, string what, Func<Action<string?>, Task> run)
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await run(Note);
            }
            catch (Exception fault)
            {
                if (!_stop.IsCancellationRequested)
                {
                    Note(fault.Message);
                }
            }

            await Lanes.EndOfAsync(_services.DelayAsync(RetryPause, _stop.Token));
        }

        void Note(string? fault)
        {
            string? former = Interlocked.Exchange(ref _faults[slot], fault);
            if (former is null && fault is not null)
            {
                Log.PeerFails(_services.Logger, what, Peer.Name, fault);
            }
            else if (former is not null && fault is null)
            {
                Log.PeerWorks(_services.Logger, what, Peer.Name);
            }
        }
    }
}
