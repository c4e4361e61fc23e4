using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Events;

/// <summary>Bounds a gateway's streams of the feed, and keeps each one authorized. Thread safe.</summary>
/// <param name="isAllowedAsync">Authorizes a request again, with its caller's present keys and policies.</param>
internal sealed class Listeners(
    Func<S3Call, ValueTask<bool>> isAllowedAsync, BucketAccessCache buckets, TimeProvider time)
{
    /// <summary>Each waits at every shard, and holds up to a page of each.</summary>
    private const int CountMax = 128;
    private const int OfCallerMax = 32;

    /// <summary>As long as a gateway may decide by cached policies.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    private readonly FairShares _places =
        new(CountMax) { CallerMax = OfCallerMax, AccountMax = OfCallerMax, RootMax = OfCallerMax };

    /// <summary>Runs a stream, which gets the test whether it may go on.</summary>
    /// <exception cref="S3Exception">SlowDown.</exception>
    public async Task RunAsync(S3Call call, Func<Func<ValueTask<bool>>, Task> stream)
    {
        using var place = _places.TryTake(CallerId.Of(call.Caller))
            ?? throw new S3Exception(S3Errors.SlowDown, "Too many clients listen for changes at this gateway.");
        await stream(Watch(call));
    }

    /// <summary>Whether a policy explicitly keeps the caller from a bucket's events, or from its keys.</summary>
    public async ValueTask<bool> IsDeniedAsync(S3Call call, BucketRecord bucket)
    {
        var access = await buckets.FindAsync(bucket, call.Aborted);
        var target = new AccessTarget(bucket, access, new Resource(bucket.Name, default));

        // A stream outlasts the matching budget of one request.
        call.Keys = null;
        return call.Permissions.Decide(call, "s3:ListenBucketNotification", target).IsExplicitDeny
            || call.Permissions.Decide(call, "s3:ListBucket", target).IsExplicitDeny;
    }

    private async ValueTask<bool> MayGoOnAsync(S3Call call) =>
        !HasExpired(call) && await isAllowedAsync(call)
        && !(call.FoundBucket is { } bucket && await IsDeniedAsync(call, bucket));

    private bool HasExpired(S3Call call) => call.Authentication is { IsPresigned: true, SignedAt: { } signedAt }
        && (!int.TryParse(call.Parameter("X-Amz-Expires"), out int seconds)
            || signedAt.AddSeconds(seconds) < time.GetUtcNow());

    private Func<ValueTask<bool>> Watch(S3Call call)
    {
        // The server asks its connections to end when it drains.
        var draining = call.Http.Features
            .Get<Microsoft.AspNetCore.Connections.Features.IConnectionLifetimeNotificationFeature>()
            ?.ConnectionClosedRequested ?? default;
        long checkedAt = time.GetTimestamp();
        return () =>
        {
            if (draining.IsCancellationRequested || time.GetElapsedTime(checkedAt) < CheckInterval)
            {
                return new(!draining.IsCancellationRequested);
            }

            checkedAt = time.GetTimestamp();
            return MayGoOnAsync(call);
        };
    }
}
