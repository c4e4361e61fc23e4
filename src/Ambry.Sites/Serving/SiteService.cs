using Ambry.Sites.Checks;
using Ambry.Sites.Control;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Serving;

/// <summary>
/// Answers the calls of other sites. Only <c>join</c> is open to a caller outside the group, and <c>own</c> to the site
/// itself. Thread safe.
/// </summary>
public sealed class SiteService
{
    /// <summary>A forwarded setting of the greatest size fits.</summary>
    public const int RequestBytesMax = 12 << 20;

    private readonly SiteServices _services;
    private readonly Membership _membership;
    private readonly SiteJoins _joins;
    private readonly PeerReaders _readers;
    private readonly ContentSource _content;
    private readonly Dictionary<string, Func<SiteMember, byte[], CancellationToken, ValueTask<byte[]>>> _calls = [];

    internal SiteService(
        SiteServices services, Membership membership, SiteJoins joins, GroupControl control, PeerHolds holds)
    {
        (_services, _membership, _joins, _readers) = (services, membership, joins, new PeerReaders(services));
        var (feed, scans) = (new FeedSource(services, membership), new ScanSource(services, membership));
        var (source, steps) = (new ControlSource(services, membership), new BucketSteps(services));
        _content = new ContentSource(services, scans);
        Add(SiteCalls.Begin, BeginAsync);
        Add(SiteCalls.Mark, (_, request, _) => new(request), needsMark: _ => true);
        Add(SiteCalls.Progress, (_, _, token) => new SiteSurvey(services, membership).ReadOwnAsync(token));
        Add(SiteCalls.Pull, (peer, request, token) => PullAsync(feed, peer, request, token));
        Add(PeerHolds.Call, (_, request, token) => holds.AnswerAsync(request, token));
        Add(SiteCalls.Scan, (_, request, token) => scans.ScanAsync(request, token));
        Add(SiteCalls.Find, (_, request, token) => scans.FindAsync(request, token));
        Add(
            SiteCalls.Control,
            source.AnswerAsync,
            needsMark: page => page is not { IsWhole: false, Buckets: [], Settings: [] });
        Add(SiteCalls.Change, (_, request, token) => control.Decisions.AnswerAsync(request, token));
        Add(
            SiteCalls.Copied,
            async (_, mark, token) => new(await control.WaitForCopyAsync(mark, TimeSpan.FromSeconds(2), token)));
        Add(SiteCalls.Bucket, async (_, request, token) => new(await steps.RunAsync(request, token)));
    }

    /// <summary>Whether a certificate may send more than a short <c>join</c>.</summary>
    public async ValueTask<bool> IsMemberAsync(string fingerprint, CancellationToken token) =>
        await FindCallerAsync(fingerprint, token) is not null;

    /// <param name="fingerprint">Of the certificate that the caller has proved.</param>
    /// <exception cref="IOException">The message is for the caller. Content may have been written before.</exception>
    public async ValueTask AnswerAsync(
        string fingerprint, string operation, byte[] request, Stream output, CancellationToken token)
    {
        if (operation == SiteCalls.Join.Name)
        {
            var reply = await _joins.AdmitAsync(fingerprint, SiteJson.Read(request, SiteCalls.Join.Request), token);
            await output.WriteAsync(SiteJson.Write(reply, SiteCalls.Join.Reply), token);
            return;
        }

        if (operation == OriginalSearch.Operation)
        {
            await output.WriteAsync(await OriginalSearch.AnswerAsync(_services, fingerprint, request, token), token);
            return;
        }

        var caller = await FindCallerAsync(fingerprint, token)
            ?? throw new SiteRefusedException(
                _membership.Known?.Group.Members.Any(one => one.IsRemoved && one.Fingerprint == fingerprint) == true
                    ? SiteCalls.RemovedRefusal
                    : "it has no record of this site yet, or was rolled back to a time before this site joined");
        await (operation == SiteCalls.Content
            ? _content.SendAsync(SiteJson.Read(request, SiteJson.Default.ContentRequest), output, token)
            : _calls.TryGetValue(operation, out var answer)
                ? output.WriteAsync(await answer(caller, request, token), token)
            : throw new SiteRefusedException("its release is older, and lacks an operation"));
    }

    /// <summary>A removal takes effect within a second, when the worker reads the group again.</summary>
    private async ValueTask<SiteMember?> FindCallerAsync(string fingerprint, CancellationToken token)
    {
        return Find(_membership.Known) ?? Find(await _membership.FindAsync(token));

        SiteMember? Find(GroupView? view) =>
            view?.Peers.Select(peer => peer.Member).FirstOrDefault(one => one.Fingerprint == fingerprint);
    }

    /// <param name="needsMark">Chooses the replies whose state a rollback must not take back unnoticed.</param>
    private void Add<TRequest, TReply>(
        SiteCall<TRequest, TReply> call,
        Func<SiteMember, TRequest, CancellationToken, ValueTask<TReply>> answer,
        Func<TReply, bool>? needsMark = null) =>
        _calls[call.Name] = async (caller, request, token) =>
        {
            var (guard, header) = (_membership.Guard, SiteHeader.Find(request));
            if (header is not null)
            {
                // After a rollback, the answer is that of a restored site.
                await guard.AcceptAsync(caller, header, token);
            }

            var reply = await answer(caller, SiteJson.Read(request, call.Request), token);
            bool issues = header is not null && needsMark?.Invoke(reply) == true;
            var issued = issues ? await guard.IssueAsync(caller, token) : null;
            return (guard.HeaderFor(caller) with { Issued = issued }).AddTo(SiteJson.Write(reply, call.Reply));
        };

    private async ValueTask<SiteProgress> BeginAsync(SiteMember peer, Nothing request, CancellationToken token)
    {
        var heads = await _services.Feed.GetHeadAsync(token);
        await _readers.BeginComparisonAsync(peer, heads, token);
        return new SiteProgress($"{heads}", new Dictionary<int, string>());
    }

    private async ValueTask<SitePage> PullAsync(
        FeedSource feed, SiteMember peer, PullRequest request, CancellationToken token)
    {
        // Only a cursor that the feed continues is a report about this site's history.
        bool isReport = request is { OfRemovals: true, IsAhead: false };
        return await feed.PullAsync(
            request, () => isReport ? _readers.ReportAsync(peer, request.Cursor, token) : default, token);
    }
}
