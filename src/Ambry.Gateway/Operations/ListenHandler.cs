using System.Buffers;
using Ambry.Gateway.Events;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata.Feed;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Operations;

/// <summary>
/// GET ?events: streams a bucket's events as MinIO does, or with ?events=feed its records. Without a bucket it streams
/// the events of the caller's account.
/// </summary>
internal sealed class ListenHandler(
    S3OperationKind kind, Listeners listeners, GatewayOptions options, TimeProvider time)
    : IOperationHandler
{
    private static readonly TimeSpan BlankInterval = TimeSpan.FromMilliseconds(900);

    public S3OperationKind Kind => kind;

    public Task HandleAsync(S3Call call) => listeners.RunAsync(call, async goesOn =>
    {
        if (call.Authentication is { Credential: not null, SignedAt: null })
        {
            // Version 2 does not sign the parameter, so a URL for a listing could be turned into a stream.
            throw new S3Exception(S3Errors.AccessDenied, "Listening needs Signature Version 4.");
        }

        var feed = options.Targets?.Feed ?? throw new S3Exception(S3Errors.NotImplemented);
        var bucket = call.Operation.Level == S3Level.Bucket ? call.Approved : null;

        // By id: a later bucket of this name may have another owner.
        var selection = new FeedSelection(
            bucket is null ? null : record => record.Bucket == bucket.Id,
            call.Parameter("prefix"),
            call.Parameter("suffix"));
        string[] events =
            [.. call.Target.Query.AsSpan().ToArray().Where(one => one.Name == "events").Select(one => one.Value)];
        bool isFeed = bucket is not null && events is ["feed"];
        NotificationRule.Check(
            isFeed || events.All(name => EventNames.IsKnown(name, isMinio: true)
                || name.StartsWith("s3:Replication:", StringComparison.Ordinal)),
            "The event is not supported for notifications");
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
        };
        await (isFeed
            ? stream.WriteAsync(response.Body, start, call.Aborted)
            : WriteEventsAsync(call, feed, start, record => ToEvent(call, feed, selection, events, record), goesOn));
    });

    private static async ValueTask<FeedCursor> FindStartAsync(S3Call call, ChangeFeed feed)
    {
        // A browser reconnects to the first URL, so its header wins.
        string? resumed = call.Header("Last-Event-ID");
        try
        {
            return await FeedSelection.FindStartAsync(
                feed, resumed ?? call.Parameter("cursor"), resumed is null
                    ? call.Parameter("since")
                    : null, call.Aborted);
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

    private BucketEvent? ToEvent(
        S3Call call, ChangeFeed feed, FeedSelection selection, string[] events, FeedRecord record)
    {
        string? owner = feed.FindBucket(record.Bucket)?.Owner;
        return selection.Includes(record) && EventNames.Match(events, record, isMinio: true) is { } name
            && (selection.IsOfBucket is not null || owner == call.Owner || call.Owner == options.OwnerId)
                ? new BucketEvent(name, record, feed.NameOf(record), options.Region, IsMinio: true)
                {
                    Owner = owner ?? "",
                    EncodesKey = false,
                }
                : null;
    }

    /// <summary>These clients have no cursor. If the feed overtakes one, the connection is aborted.</summary>
    private async Task WriteEventsAsync(
        S3Call call,
        ChangeFeed feed,
        FeedCursor start,
        Func<FeedRecord, BucketEvent?> toEvent,
        Func<ValueTask<bool>> goesOn)
    {
        var output = call.Http.Response.BodyWriter;
        bool pings = int.TryParse(call.Parameter("ping"), out int seconds) && seconds > 0;
        await output.FlushAsync(call.Aborted);
        long sentAt = time.GetTimestamp();
        await foreach (var batch in feed.ReadAllAsync(start, follows: true, call.Aborted))
        {
            if (!await goesOn())
            {
                return;
            }

            byte[][] lines = [.. batch.Records.Select(toEvent).OfType<BucketEvent>().Select(one => one.ToMessage())];
            foreach (byte[] line in lines)
            {
                output.Write(line);
                output.Write("\n"u8);
            }

            if (lines.Length > 0
                || time.GetElapsedTime(sentAt) >= (pings ? TimeSpan.FromSeconds(seconds) : BlankInterval))
            {
                output.Write(lines.Length > 0 ? [] : pings ? "{\"Records\":null}\n"u8 : " "u8);
                await output.FlushAsync(call.Aborted);
                sentAt = time.GetTimestamp();
            }
        }
    }
}
