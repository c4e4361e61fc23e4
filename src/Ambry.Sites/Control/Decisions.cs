using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Checks;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// The primary's changes of buckets and shared settings, for its own clients and for peers. Thread safe.
/// </summary>
internal sealed class Decisions(SiteServices services, Membership membership)
{
    /// <summary>How long a client waits for deletions or versions that are on their way.</summary>
    public static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(10);

    public BucketDeletions Deletions { get; } = new(services, membership);

    /// <summary>Returns whether all peers answer yes; null if one does not answer.</summary>
    public static async ValueTask<bool?> AskAllAsync<T>(
        IEnumerable<SiteClient> peers, SiteCall<T, Answer> call, T request, CancellationToken token)
    {
        try
        {
            var answers = await Task.WhenAll(peers.Select(peer => peer.CallAsync(call, request, token).AsTask()));
            return answers.All(answer => answer.IsYes);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Waits briefly for the peers that answer, so that a client finds its change at any site.</summary>
    public static async Task SpreadAsync(SiteServices services, GroupView view, CancellationToken token)
    {
        await Lanes.EndOfAsync(WaitAsync());

        async Task WaitAsync()
        {
            var mark = await MarkAsync(services, view, token);
            await AskAllAsync(view.Peers.Where(peer => peer.IsWorthTrying()), SiteCalls.Copied, mark, token);
        }
    }

    public async ValueTask<ChangeReply> AnswerAsync(ControlChange change, CancellationToken token)
    {
        var view = await membership.RequireAsync(token);
        var bucket = change.Bucket is null ? null : await services.FindBucketAsync(change.Bucket, token);
        var value = change.Value is null ? default(ReadOnlyMemory<byte>?) : change.Value;
        var error = (change.Kind, bucket) switch
        {
            _ when !view.IsDeciding => MetadataError.NoLeader,
            (ChangeKind.Setting, _) => await ChangeSettingAsync(change, token),
            (ChangeKind.CreateBucket, _) => (await CreateAsync(view, change.Created!.ToSeed(change.Name), token)).Error,
            (_, null) => MetadataError.NoSuchBucket,
            (ChangeKind.BucketSetting, _) => (await SetAsync(view, bucket, change.Name, value, token)).Error,
            _ => await Deletions.DeleteAsync(view, bucket, token),
        };
        return new ChangeReply(error, await MarkAsync(services, view, token));
    }

    /// <summary>Records the deletion of a master key, so that no restored site brings the key back.</summary>
    public async ValueTask<SettingResult> ChangeAsync(
        string name, ReadOnlyMemory<byte>? value, ulong? expectedVersion, CancellationToken token)
    {
        var result = await services.Local.ChangeSettingAsync(name, value, expectedVersion, token);
        if (result.Error == MetadataError.None && name.StartsWith(
            SharedNames.MasterKeyPrefix, StringComparison.Ordinal))
        {
            var mark = value is null ? new Moment(services.Time.GetUtcNow()) : null;
            await services.ChangeAsync(SharedNames.DeletionOfKey(name), SiteJson.Default.Moment, _ => mark, token);
        }

        return result;
    }

    public async ValueTask<BucketResult> CreateAsync(GroupView view, BucketSeed seed, CancellationToken token)
    {
        // Name and time identify a bucket, so a new one must not take the time of a deleted one.
        while (await services.IsDeletedAsync(new(seed.Name, seed.CreatedAt.ToUnixTimeMilliseconds()), token))
        {
            seed = seed with { CreatedAt = seed.CreatedAt.AddMilliseconds(1) };
        }

        seed = UnsentBuckets.Mark(view, seed);
        return await SpreadAsync(view, await services.Local.CreateBucketAsync(seed, token), token);
    }

    public async ValueTask<BucketResult> SetAsync(
        GroupView view, BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        bool needsAll = Protects(bucket, name, value);
        SiteClient[] informed = needsAll ? UnsentBuckets.ListInformed(view, bucket) : [];
        if (informed is not [] && !await AreFollowingAsync(view, informed, token))
        {
            return new BucketResult(MetadataError.NoLeader, null);
        }

        // A null version that is still on its way could not replace one that is locked by then.
        var versioned = new BucketRequest(BucketKey.Of(bucket), BucketStep.IsVersioned);
        if (needsAll && name == BucketSettings.ObjectLock && !bucket.HasSetting(name)
            && !(await AskAllAsync(view.Peers, SiteCalls.Bucket, versioned, token) == true
                && await new SiteSurvey(services, membership).WaitForAllAsync(SettleLimit, token)))
        {
            return new BucketResult(MetadataError.NoLeader, null);
        }

        var result = await services.Local.SetBucketSettingAsync(bucket, name, value, token);
        if (needsAll && result.Error == MetadataError.None)
        {
            // A peer may have received the bucket since the check.
            return await IsCopiedAsync(view, UnsentBuckets.ListInformed(view, result.Bucket!), token)
                ? result
                : new BucketResult(MetadataError.Unavailable, null);
        }

        return await SpreadAsync(view, result, token);
    }

    /// <summary>Whether a site without this change could destroy versions that the client counts on.</summary>
    private static bool Protects(BucketRecord bucket, string name, ReadOnlyMemory<byte>? value) =>
        value is { } bytes && !bucket.Settings.GetValueOrDefault(name).Span.SequenceEqual(bytes.Span) && name switch
        {
            BucketSettings.ObjectLock => bucket.Versioning == VersioningMode.Enabled,
            BucketSettings.Versioning =>
                bytes.Span.SequenceEqual(BucketSettings.ToBytes(VersioningMode.Enabled)!.Value.Span),
            _ => false,
        };

    private static async ValueTask<ControlMark> MarkAsync(
        SiteServices services, GroupView view, CancellationToken token)
    {
        var journal = await services.Metadata.Control.ReadJournalAsync(ulong.MaxValue, token);
        return new ControlMark(view.Group.Epoch, view.Group.Primary, journal.Position);
    }

    /// <summary>Moves the journal on first, because a peer that cannot call this site may have all of it.</summary>
    private async ValueTask<bool> AreFollowingAsync(GroupView view, SiteClient[] peers, CancellationToken token) =>
        (await services.Local.ChangeSettingAsync("site/probe", "{}"u8.ToArray(), null, token)).Error
            == MetadataError.None
        && await IsCopiedAsync(view, peers, token);

    private async ValueTask<bool> IsCopiedAsync(GroupView view, SiteClient[] peers, CancellationToken token)
    {
        var (mark, isCopied) = (await MarkAsync(services, view, token), (bool?)false);
        await services.WaitAsync(
            async () => (isCopied = await AskAllAsync(peers, SiteCalls.Copied, mark, token)) != false,
            SettleLimit,
            token);
        return isCopied == true;
    }

    private async ValueTask<BucketResult> SpreadAsync(GroupView view, BucketResult result, CancellationToken token)
    {
        if (result.Error == MetadataError.None)
        {
            await SpreadAsync(services, view, token);
        }

        return result;
    }

    private async ValueTask<MetadataError> ChangeSettingAsync(ControlChange change, CancellationToken token)
    {
        var (name, expected) = (change.Name, change.Expected);
        if (SharedNames.RankOf(name) < 0)
        {
            throw new SiteRefusedException("sites do not share that setting");
        }

        var stored = await services.Metadata.Settings.FindAsync(name, token);
        byte[] hash =
            stored is null ? [] : SHA256.HashData(await services.Secrets.ExportAsync(name, stored.Value, token));
        if (expected is not null && !expected.AsSpan().SequenceEqual(hash))
        {
            return MetadataError.PreconditionFailed;
        }

        var value = change.Value is null
            ? default(ReadOnlyMemory<byte>?)
            : await services.Secrets.ImportAsync(name, change.Value, token);
        return (await ChangeAsync(name, value, expected is null ? null : stored?.Version ?? 0, token)).Error;
    }
}
