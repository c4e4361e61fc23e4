using System.Security.Cryptography;
using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Errors;

namespace Ambry.Feed.Notifications;

/// <summary>
/// The rejected events of one target, as objects in a bucket of the root account. A local file would be lost with its
/// gateway. The names of one key's letters are in the order of its events. Faults are IOExceptions. Thread safe.
/// </summary>
internal sealed class DeadLetters(FeedServices services, TargetDefinition target)
{
    private const string Reason = "reason";
    private const int LetterBytesMax = 1 << 20;
    private const int CountPageItems = 1000;

    private static readonly TimeSpan CountPauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CountPauseMax = TimeSpan.FromMinutes(1);

    // Guards the two fields below.
    private readonly SemaphoreSlim _counting = new(1, 1);
    private (long At, TimeSpan Pause) _counted;
    private long _count;

    public string Target => target.Name;

    public string NameOf(EventMessage message) => $"{Target}/{message.Time.UtcDateTime:yyyy-MM-dd}/{message.Id}.json";

    public async Task EnsureAsync(EventMessage message, string reason, CancellationToken token)
    {
        var (bucket, found) = await FindBucketAsync(token);
        if (found is not null && await ExistsAsync(found, NameOf(message), token))
        {
            return;
        }

        await AttemptLimits.HoldAsync(_counting, () => TakeRoomLockedAsync(token), token);
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.DeadLetter);
        byte[] body = DeadLetter.BodyOf(message);
        var write = new WriteRequest(bucket, NameOf(message), new MemoryStream(body))
        {
            LengthBytes = body.Length,
            UserMetadata = [new(Reason, string.Concat(reason.Where(c => c is >= ' ' and <= '~').Take(300)))],

            // Another account may have taken the name.
            Headers =
            [
                new("Content-Type", "application/json"),
                new("x-amz-expected-bucket-owner", services.GatewayOptions.AccountId),
            ],
        };
        try
        {
            await services.Gateway.RootBuckets.EnsureAsync(bucket, policy: null, token);
            await services.Gateway.InProcess.WriteAsync(services.Root, write, token);
        }
        catch (S3Exception refusal)
        {
            throw new IOException($"the root account's bucket {bucket} takes no rejected event: {refusal.Message}");
        }
    }

    /// <summary>Does nothing if there is no such letter.</summary>
    public async Task RemoveAsync(string name, CancellationToken token)
    {
        if ((await FindBucketAsync(token)).Record is { } bucket && await ExistsAsync(bucket, name, token))
        {
            ChangeOrigin.Current = new ChangeOrigin(ChangeCause.DeadLetter);
            var now = DateTimeOffset.FromUnixTimeMilliseconds(services.Time.GetUtcNow().ToUnixTimeMilliseconds());
            var marker = new MarkerSeed(services.Ids.NextId(), now, bucket.Owner);
            (await services.Metadata.DeleteObjectAsync(bucket, KeyOf(name), default, marker, token)).OrAbsent();
        }
    }

    public async Task<(string[] Names, bool IsTruncated)> ListAsync(string after, int limit, CancellationToken token)
    {
        if ((await FindBucketAsync(token)).Record is not { } bucket)
        {
            return ([], false);
        }

        var query = new ListQuery(KeyOf($"{Target}/").Bytes, default, KeyOf(after).Bytes, limit);
        ListPage page = await services.Metadata.ListObjectsAsync(bucket, query, token);
        return page.Error is MetadataError.None or MetadataError.NoSuchBucket
            ? ([.. page.Items.Select(item => $"{new ObjectKey(item.Key)}")], page.IsTruncated)
            : throw new IOException($"the dead letters cannot be listed now: {page.Error}");
    }

    /// <summary>Returns null if the object is gone, or is no dead letter.</summary>
    public async Task<DeadLetter?> ReadAsync(string name, CancellationToken token)
    {
        try
        {
            var read = new ReadRequest((await FindBucketAsync(token)).Name, name);
            await using OpenedObject opened = await services.Gateway.InProcess.ReadAsync(services.Root, read, token);
            byte[] body = new byte[Math.Min(opened.SizeBytes, LetterBytesMax)];
            await opened.Content.ReadExactlyAsync(body, token);
            return DeadLetter.TryParse(Path.GetFileNameWithoutExtension(name), body) is { } letter
                ? letter with { Reason = opened.UserMetadata.FirstOrDefault(pair => pair.Key == Reason).Value ?? "" }
                : null;
        }
        catch (S3Exception refusal)
        {
            return refusal.Error.Status == 404
                ? null
                : throw new IOException($"the dead letter {name} cannot be read: {refusal.Message}");
        }
    }

    private static ObjectKey KeyOf(string name) => new(Encoding.UTF8.GetBytes(name));

    /// <summary>
    /// Other gateways, operators and lifecycle rules also change the letters, so the count is renewed, in about a
    /// hundredth of the time. The limit can be exceeded by the letters that others have written since.
    /// </summary>
    private async Task TakeRoomLockedAsync(CancellationToken token)
    {
        long limit = services.Options.DeadLettersMax;
        if (services.Time.GetElapsedTime(_counted.At) >= _counted.Pause)
        {
            long began = services.Time.GetTimestamp();
            _count = 0;
            for (string? after = ""; after is not null && _count < limit;)
            {
                var (names, isTruncated) = await ListAsync(after, CountPageItems, token);
                _count += names.Length;
                after = isTruncated ? names.LastOrDefault() : null;
            }

            TimeSpan pause = CountPauseMin + (100 * services.Time.GetElapsedTime(began));
            _counted = (services.Time.GetTimestamp(), pause < CountPauseMax ? pause : CountPauseMax);
        }

        if (_count >= limit)
        {
            throw new IOException($"the target is at its limit of {limit} dead letters; retry or skip them");
        }

        _count++;
    }

    private async Task<bool> ExistsAsync(BucketRecord bucket, string name, CancellationToken token) =>
        (await services.Metadata.FindObjectAsync(bucket, KeyOf(name), token)).OrAbsent()
            is { IsDeleteMarker: false };

    /// <summary>An account that takes the default name must not stop the target for all others.</summary>
    /// <returns>A record only if the root account has the bucket.</returns>
    private async Task<(string Name, BucketRecord? Record)> FindBucketAsync(CancellationToken token)
    {
        const string Usual = TargetSettings.DeadLettersDefault;
        string name = target.Shown.GetValueOrDefault(TargetSettings.DeadLetterBucket) ?? Usual;
        string root = services.GatewayOptions.OwnerId;
        BucketRecord? found = await services.Metadata.FindBucketAsync(name, token);
        if (found is null || found.Owner == root || name != Usual)
        {
            return (name, found?.Owner == root ? found : null);
        }

        found = (await services.Metadata.ListBucketsAsync(token))
            .FirstOrDefault(one => one.Owner == root && one.Name.StartsWith($"{Usual}-", StringComparison.Ordinal));
        return (found?.Name ?? $"{Usual}-{Suffix}", found);
    }

    /// <summary>The same for all concurrent letters, so that they create one bucket.</summary>
    private static string Suffix { get; } = RandomNumberGenerator.GetHexString(8, lowercase: true);
}
