using System.Buffers;
using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>
/// GET ?events: streams a bucket's events as MinIO does, or with ?events=feed its records. Without a bucket it streams
/// the events of the caller's account.
/// </summary>
internal sealed class ListenHandler(
    S3OperationKind kind,
    IObjectStore store,
    Listeners listeners,
    BucketAccessCache buckets,
    GatewayOptions options,
    TimeProvider time) : IOperationHandler
{
    /// <summary>The events whose metadata is in memory at once.</summary>
    private const int GroupSize = 16;

    private static readonly TimeSpan BlankInterval = TimeSpan.FromMilliseconds(900);

    private static readonly string[] Rights = ["s3:ListenNotification", "s3:ListenBucketNotification", "s3:ListBucket"];

    private readonly ListenedMetadata _metadata = new(store, buckets);

    public S3OperationKind Kind => kind;

    public Task HandleAsync(S3Call call) => listeners.RunAsync(call, async goesOn =>
    {
        // Version 2 does not sign the parameter, so a URL for a listing could be turned into a stream.
        bool isOld = call.Authentication is { Credential: not null, SignedAt: null };
        Require(!isOld, "Listening needs Signature Version 4.");
        var feed = options.Targets?.Feed ?? throw new S3Exception(S3Errors.NotImplemented);
        var bucket = call.Operation.Level == S3Level.Bucket ? call.Approved : null;
        Require(bucket is null || !await listeners.IsDeniedAsync(call, bucket), "A policy denies listing these keys.");

        // By id: a later bucket of this name may have another owner.
        var selection = new FeedSelection(
            bucket is null ? null : record => record.Bucket == bucket.Id,
            call.Parameter("prefix"),
            call.Parameter("suffix"));
        string[] events =
            [.. call.Target.Query.AsSpan().ToArray().Where(one => one.Name == "events").Select(one => one.Value)];
        bool isFeed = bucket is not null && events is ["feed"];
        if (!isFeed)
        {
            CheckNames(events);
        }

        // Earlier releases refuse the store from then on.
        bool isOperator = call.Caller.IsOfAccount && call.Owner == options.OwnerId;
        Require(isOperator || await feed.RefreshAsync(call.Aborted), "An operator must turn the change feed on.");
        await feed.EnableAsync(call.Aborted);
        var start = await FindStartAsync(call, feed);
        bool sendsEvents =
            !isFeed || call.Header("Accept")?.Contains(FeedStream.EventsType, StringComparison.Ordinal) == true;
        var response = call.Http.Response;
        response.ContentType = sendsEvents ? FeedStream.EventsType : FeedStream.LinesType;
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
        var stream = new FeedStream(feed, selection, time)
        {
            Follows = call.Parameter("follow") != "false",
            SendsEvents = sendsEvents,
            GoesOn = goesOn,
            Reserve = call.Shares!.FindPageReservation(call),
        };
        if (isFeed)
        {
            await stream.WriteAsync(response.Body, start, call.Aborted);
        }
        else
        {
            await WriteEventsAsync(
                call, feed, start, page => ToEventsAsync(call, feed, selection, events, page), goesOn);
        }
    });

    /// <summary>mc asks for reads beside changes by default, so one name that has events is enough.</summary>
    private static void CheckNames(string[] events)
    {
        NotificationRule.Check(
            events.All(name => EventNames.IsKnown(name, isMinio: true)
                || name.StartsWith("s3:Replication:", StringComparison.Ordinal)),
            "The event is not supported for notifications");
        if (events.All(EventNames.IsUnreported))
        {
            throw new S3Exception(
                S3Errors.NotImplemented, "Only changes make events here. `ambryctl trace` shows the reads.");
        }
    }

    private static void Require(bool isAllowed, string refusal)
    {
        if (!isAllowed)
        {
            throw new S3Exception(S3Errors.AccessDenied, refusal);
        }
    }

    private static async ValueTask<FeedCursor> FindStartAsync(S3Call call, ChangeFeed feed)
    {
        // A browser reconnects to the first URL, so its header wins.
        string? resumed = call.Header("Last-Event-ID") is { } id and not FeedSelection.Oldest ? id : null;
        string? since = resumed is null ? call.Parameter("since") : null;
        try
        {
            return await FeedSelection.FindStartAsync(feed, resumed ?? call.Parameter("cursor"), since, call.Aborted);
        }
        catch (FormatException fault)
        {
            throw new S3Exception(S3Errors.InvalidArgument, fault.Message);
        }
        catch (FeedCursorException fault)
        {
            throw new S3Exception(fault.Fault == CursorFault.Expired ? S3Errors.CursorExpired : S3Errors.CursorDiverged)
            {
                Extras = [new("Cursor", $"{fault.Fresh}")],
            };
        }
    }

    private async IAsyncEnumerable<BucketEvent[]> ToEventsAsync(
        S3Call call, ChangeFeed feed, FeedSelection selection, string[] events, IEnumerable<FeedRecord> page)
    {
        byte[] prefix = Encoding.UTF8.GetBytes(selection.Prefix ?? "");
        var keys = new KeyFilter(selection.Prefix ?? "", selection.Suffix ?? "", isMinio: true);
        var wanted = page.Where(record => selection.IsOfBucket?.Invoke(record) != false
            && (!record.IsOfVersion || keys.Matches(record.Key.Span)));
        foreach (var ofBucket in wanted.GroupBy(record => record.Bucket))
        {
            var bucket = feed.FindBucket(ofBucket.Key);
            bool isRoot = call.Permissions.IsRoot(call.Caller);
            AccessTarget? target = bucket is null
                ? null
                : new(bucket, await buckets.FindAsync(bucket, call.Aborted), new(bucket.Name, default));
            if (selection.IsOfBucket is not null || isRoot || (bucket?.Owner == call.Owner && MaySee(call, target)))
            {
                var found =
                    from record in ofBucket
                    let name = EventNames.Match(events, record, isMinio: true)
                    where name is not null && (isRoot || IsInPrefix(record) || MaySee(call, target, $"{record.Key}"))
                    select new BucketEvent(name, record, feed.NameOf(record), options.Region, IsMinio: true)
                    {
                        Owner = bucket?.Owner ?? "",
                        EncodesKey = false,
                        Endpoint = options.PublicUrl,
                    };
                foreach (BucketEvent[] group in found.Chunk(GroupSize))
                {
                    yield return bucket is null ? group : await _metadata.AddAsync(call, feed, bucket, group);
                }
            }
        }

        bool IsInPrefix(FeedRecord record) => !record.IsOfVersion || record.Key.Span.StartsWith(prefix);
    }

    /// <summary>
    /// The right to the stream of all buckets was decided on "*", which says nothing about this one. Nor does the
    /// decision on a prefix with wildcards cover the keys that it matches.
    /// </summary>
    private static bool MaySee(S3Call call, AccessTarget? bucket, string? key = null)
    {
        if (bucket is not { } target)
        {
            return false;
        }

        if (key is not null)
        {
            target = target with { Keys = ConditionValues.Empty.With("s3:prefix", key) };
        }

        // A stream outlasts the matching budget of one request.
        call.Keys = null;
        var decisions = Array.ConvertAll(Rights, action => call.Permissions.Decide(call, action, target));
        return decisions.Any(one => one.Grant is not null)
            && !decisions.Any(one => one.IsExplicitDeny || one.Denial == Denial.BudgetExceeded);
    }

    /// <summary>These clients have no cursor. If the feed overtakes one, the connection is aborted.</summary>
    private async Task WriteEventsAsync(
        S3Call call,
        ChangeFeed feed,
        FeedCursor start,
        Func<IEnumerable<FeedRecord>, IAsyncEnumerable<BucketEvent[]>> toEvents,
        Func<ValueTask<bool>> goesOn)
    {
        var output = call.Http.Response.BodyWriter;
        bool pings = int.TryParse(call.Parameter("ping"), out int seconds) && seconds > 0;
        await output.FlushAsync(call.Aborted);
        long sentAt = time.GetTimestamp();
        var reserve = call.Shares!.FindPageReservation(call);
        await foreach (var batch in feed.ReadAllAsync(start, follows: true, reserve, call.Aborted))
        {
            if (!await goesOn())
            {
                return;
            }

            await foreach (BucketEvent[] group in toEvents(batch.Records))
            {
                foreach (BucketEvent one in group)
                {
                    output.Write(one.ToMessage());
                    output.Write("\n"u8);
                }

                await output.FlushAsync(call.Aborted);
                sentAt = time.GetTimestamp();
            }

            if (time.GetElapsedTime(sentAt) >= (pings ? TimeSpan.FromSeconds(seconds) : BlankInterval))
            {
                output.Write(pings ? "{\"Records\":null}\n"u8 : " "u8);
                await output.FlushAsync(call.Aborted);
                sentAt = time.GetTimestamp();
            }
        }
    }
}
