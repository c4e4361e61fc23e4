using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Sites.Group;
using Ambry.Sites.Serving;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Checks;

/// <summary>
/// Compares the versions of this site with those of each peer: ids, sizes, ETags, checksums, metadata, tags and locks.
/// It reads no content. A difference counts only if it stays after both sites have caught up. Thread safe.
/// </summary>
public sealed class SiteVerification
{
    private const int ListedMax = 100;
    private const int SuspectsMax = 1000;

    /// <summary>A write that a client repeats all the time may differ once more by chance.</summary>
    private const int Rechecks = 3;

    private readonly SiteServices _services;
    private readonly Membership _membership;
    private readonly ScanSource _own;

    internal SiteVerification(SiteServices services, Membership membership) =>
        (_services, _membership, _own) = (services, membership, new ScanSource(services, membership));

    /// <param name="peerName">Null for all peers.</param>
    /// <param name="patience">How long to wait for two sites to catch up with each other.</param>
    /// <param name="onProgress">Receives the result so far, after each page.</param>
    /// <exception cref="IOException">A site does not answer.</exception>
    public async Task<IReadOnlyList<PeerComparison>> RunAsync(
        string? peerName, TimeSpan patience, Action<PeerComparison> onProgress, CancellationToken token)
    {
        var view = await _membership.RequireAsync(token);
        List<PeerComparison> results = [];
        foreach (var peer in peerName is null ? view.Peers : [view.Require(peerName)])
        {
            var survey = new SiteSurvey(_services, _membership);
            var result =
                new PeerComparison(peer.Name, await survey.WaitForPairAsync(peer, patience, token), 0, 0, 0, []);
            foreach (bool isOwn in (bool[])[true, false])
            {
                result = await CompareAsync(new Pass(peer, isOwn, survey, patience), result, onProgress, token);
            }

            var others = await new ControlComparison(_services, _membership).RunAsync(peer, Rechecks, token);
            results.Add(
                result with { Different = result.Different + others.Count, Others = [.. others.Take(ListedMax)] });
        }

        return results;
    }

    private static VersionKey NameOf(SiteEntry entry) =>
        new(entry.Bucket, entry.Key, VersionRef.Of(SiteCodec.DecodeVersion(entry.State)).Number);

    private static (BucketKey, ObjectKey, ulong?) IdOf(VersionKey name) =>
        (name.Bucket, new ObjectKey(name.Key), name.Number);

    private async Task<PeerComparison> CompareAsync(
        Pass pass, PeerComparison result, Action<PeerComparison> onProgress, CancellationToken token)
    {
        List<VersionKey> suspects = [];
        for (ScanPosition? next = new(OfRemovals: false); next is not null; onProgress(result))
        {
            var page =
                await (pass.IsOwn ? _own.ScanAsync(next, token) : pass.Peer.CallAsync(SiteCalls.Scan, next, token));
            VersionKey[] names = [.. page.Entries.Select(NameOf)];
            var other = await FindAsync(pass.IsOwn ? pass.Peer : null, names, token);

            // The first pass has compared the versions that both sites have.
            suspects.AddRange(names.Where((name, index) => !other.TryGetValue(IdOf(name), out byte[]? state)
                || (pass.IsOwn && !state.AsSpan().SequenceEqual(page.Entries[index].State))));
            result = pass.IsOwn
                ? result with { Here = result.Here + names.Length }
                : result with { There = result.There + names.Length };
            next = page.Next;
            if (next is null || suspects.Count >= SuspectsMax)
            {
                var found = await RecheckAsync(pass, suspects, result.IsCaughtUp, token);
                Difference[] listed = [.. result.Listed.Concat(found).Take(ListedMax)];
                result = result with { Different = result.Different + found.Count, Listed = listed };
                suspects.Clear();
            }
        }

        return result;
    }

    private async Task<List<Difference>> RecheckAsync(
        Pass pass, IReadOnlyList<VersionKey> names, bool waits, CancellationToken token)
    {
        List<(VersionKey Name, byte[]? Here, byte[]? There)> states = [];
        for (int round = 0; round < (waits ? Rechecks : 1) && names.Count > 0; round++)
        {
            if (waits)
            {
                await pass.Survey.WaitForPairAsync(pass.Peer, pass.Patience, token);
            }

            var (here, there) = (await FindAsync(null, names, token), await FindAsync(pass.Peer, names, token));
            states = [.. names.Select(
                name => (name, here.GetValueOrDefault(IdOf(name)), there.GetValueOrDefault(IdOf(name))))];
            states.RemoveAll(one => one.Here.AsSpan().SequenceEqual(one.There) || (pass.IsOwn == one.Here is null));
            names = [.. states.Select(one => one.Name)];
        }

        return
        [
            .. states.Select(one => new Difference(
                one.Name.Bucket.Name,
                Encoding.UTF8.GetString(one.Name.Key),
                VersionIds.Format(SiteCodec.DecodeVersion(one.Here ?? one.There)),
                one.Here is null ? "missing here" : one.There is null ? $"missing at {pass.Peer.Name}" : "differs")),
        ];
    }

    /// <param name="peer">Null for this site.</param>
    private async Task<Dictionary<(BucketKey, ObjectKey, ulong?), byte[]>> FindAsync(
        SiteClient? peer, IReadOnlyList<VersionKey> names, CancellationToken token)
    {
        Dictionary<(BucketKey, ObjectKey, ulong?), byte[]> found = [];
        for (int done = 0; done < names.Count;)
        {
            var request = new FindRequest([.. names.Skip(done)]);
            var page =
                await (peer is null ? _own.FindAsync(request, token) : peer.CallAsync(SiteCalls.Find, request, token));
            foreach (var entry in page.Entries)
            {
                found[IdOf(NameOf(entry))] = entry.State;
            }

            done += Math.Max(1, page.Answered);
        }

        return found;
    }

    /// <param name="IsOwn">Whether the pass scans this site and asks the peer, or the reverse.</param>
    private sealed record Pass(SiteClient Peer, bool IsOwn, SiteSurvey Survey, TimeSpan Patience);
}

/// <param name="IsCaughtUp">False if changes were still on their way, which then count as differences.</param>
/// <param name="Here">The versions and delete markers of this site.</param>
/// <param name="Listed">The first differences.</param>
public sealed record PeerComparison(
    string Peer, bool IsCaughtUp, long Here, long There, long Different, IReadOnlyList<Difference> Listed)
{
    /// <summary>The first differences in buckets and shared settings, and the sites that are being restored.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];
}

public sealed record Difference(string Bucket, string Key, string VersionId, string Kind);
