using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Pulling;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Follows one peer's group, buckets and shared settings. From the primary it copies them all. From any other site it
/// takes the versions of the default master key, and the primary also takes the buckets and master keys that it lacks.
/// One run at a time; any thread may read the notes.
/// </summary>
internal sealed class ControlCopier(SiteServices services, Membership membership, SiteClient peer)
{
    /// <summary>The setting with the <see cref="ControlMark"/> up to which this site has copied the primary.</summary>
    public const string MarkSetting = "site/copied";

    /// <summary>A copy of everything mends what a worker has written after its lease.</summary>
    private static readonly TimeSpan WholePause = TimeSpan.FromHours(1);

    /// <summary>After a deletion that has failed, only a whole page has the bucket.</summary>
    private static readonly TimeSpan MissingPause = TimeSpan.FromSeconds(5);

    private readonly SettingCopies _settings = new(services);
    private readonly BucketCopies _buckets = new(services, membership);
    private (Roles Roles, ulong Position, long WholeAt)? _last;
    private long _appliedEpoch;
    private volatile PeerCondition? _condition;

    public IReadOnlyList<string> Notes => [.. _buckets.Notes, .. _settings.Notes.Take(BucketCopies.NotesMax)];

    /// <summary>The group's epoch at the last page that was applied; 0 before the first.</summary>
    public long AppliedEpoch => Volatile.Read(ref _appliedEpoch);

    /// <summary>Null before the first page.</summary>
    public PeerCondition? Condition => _condition;

    public async Task RunAsync(Action onWorking, CancellationToken token)
    {
        for (var view = await membership.RequireAsync(token); ; onWorking())
        {
            bool isOfPrimary = view.Group.Primary == peer.Member.Number;
            bool isMissing = isOfPrimary && await new BucketSteps(services).ReviewAsync(isDeciding: false, token);
            var pause = isMissing ? MissingPause : WholePause;
            var last = _last is { } known && services.Time.GetElapsedTime(known.WholeAt) < pause ? _last : null;
            var page = await PollAsync(view, new(last?.Position, isOfPrimary, view.Group), token);
            view = await membership.ChangeAsync(group => group.Merge(page.Group), token);
            bool isCopied = page.IsDeciding && view.Group.Primary == peer.Member.Number;
            var roles = new Roles(view.Group.Epoch, view.Group.Primary, isCopied, view.IsDeciding && !page.IsRestoring);
            if ((isCopied && !isOfPrimary) || (!page.IsWhole && roles != last?.Roles))
            {
                _last = null;
                continue;
            }

            if (isCopied)
            {
                await CopyAsync(page, token);
            }
            else
            {
                await AdoptAsync(page, roles.IsAdopting, token);
            }

            _last = (roles, page.Position, page.IsWhole ? services.Time.GetTimestamp() : last!.Value.WholeAt);
            Volatile.Write(ref _appliedEpoch, roles.Epoch);
        }
    }

    private async Task<ControlPage> PollAsync(GroupView view, ControlRequest request, CancellationToken token)
    {
        try
        {
            var page = await peer.CallAsync(SiteCalls.Control, request, token);
            bool needsPromotion = page.Group.Primary == peer.Member.Number && !page.IsDeciding;
            _condition = new(page.IsRestoring, needsPromotion, page.Uncopied, page.FirstCopy, page.IsAhead);
            return page;
        }
        catch (SiteRefusedException refusal) when (refusal.Message == SiteCalls.RemovedRefusal)
        {
            await membership.ChangeAsync(group => group.With(view.Self with { IsRemoved = true }), token);
            throw;
        }
    }

    private async Task CopyAsync(ControlPage page, CancellationToken token)
    {
        await _settings.CopyAsync(page, token);
        await _buckets.CopyAsync(page, token);
        var mark = new ControlMark(page.Group.Epoch, page.Group.Primary, page.Position);
        await services.ChangeAsync(MarkSetting, SiteJson.Default.ControlMark, _ => mark, token);
        await new BucketSteps(services).ReviewHoldsAsync(peer, token);
    }

    private async Task AdoptAsync(ControlPage page, bool isAdopting, CancellationToken token)
    {
        var keys = page.Settings.Where(one => isAdopting
            ? one.Name.StartsWith(SharedNames.MasterKeyPrefix, StringComparison.Ordinal)
            : one.Name == SharedNames.DefaultMasterKey);
        await _settings.AddVersionsAsync(keys, page.IsWhole, token);
        await _buckets.AdoptAsync(isAdopting ? page.Buckets : [], page.IsWhole, token);
    }

    /// <summary>After any change of these, the next page must be whole.</summary>
    private readonly record struct Roles(long Epoch, int Primary, bool IsCopied, bool IsAdopting);
}
