using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Feed;
using Ambry.Gateway.Events;
using Ambry.Metadata.Feed;

namespace Ambry.Admin.Handlers;

internal static class FeedHandlers
{
    /// <summary>Read for one page, whether or not they match.</summary>
    private const int PageRecords = 1000;

    /// <summary>A revoked token ends its stream after this time, because the next one needs it again.</summary>
    private static readonly TimeSpan StreamLength = TimeSpan.FromMinutes(5);

    public static readonly AdminHandler GetStatus = AdminHandler.Of<NoRequest, FeedReport>(
        FeedApi.GetStatus,
        async (call, _) =>
        {
            FeedServices services = HostOf(call).Services;
            bool isOn = await services.Feed.RefreshAsync(call.Token);
            FeedBacklog all =
                isOn ? (await FeedSurvey.TakeAsync(services.Feed, services.Options.BytesMax, call.Token)).All : default;
            return new FeedReport(
                isOn,
                all.Records,
                all.StoredBytes,
                services.Options.BytesMax,
                (long)services.Options.Retention.TotalSeconds,
                all.Oldest,
                isOn ? $"{await services.Feed.GetHeadAsync(call.Token)}" : null);
        });

    public static readonly AdminHandler Enable = AdminHandler.Of<NoRequest, TextLine>(FeedApi.Enable, async (call, _) =>
    {
        await HostOf(call).Feed.EnableAsync(call.Token);
        return new TextLine("the change feed is on");
    });

    public static readonly AdminHandler Stream = AdminHandler.Of<FeedRequest, Download>(
        FeedApi.Stream,
        async (call, request) =>
        {
            FeedCursor start = await FindStartAsync(call, request.Cursor, request.Since);
            TimeProvider time = call.Process.Time;
            long began = time.GetTimestamp();
            bool follows = request.Follow != false;
            var stream = new FeedStream(HostOf(call).Feed, await SelectAsync(call, request), time)
            {
                Follows = follows,

                // A stream that must reach the head does not end early: its reader would take that for the head.
                GoesOn = () => new(
                    !follows || (call.Process.Readiness.Reason is null && time.GetElapsedTime(began) < StreamLength)),
            };
            return new Download((target, token) => stream.WriteAsync(target, start, token));
        });

    public static readonly AdminHandler ReadPage = AdminHandler.Of<FeedRequest, ChangePage>(
        FeedApi.ReadPage,
        async (call, request) =>
        {
            FeedCursor cursor = await FindStartAsync(call, request.Cursor, request.Since);
            var (feed, selection) = (HostOf(call).Feed, await SelectAsync(call, request));
            var (records, read) = (new List<ChangeRecord>(), 0);
            try
            {
                await foreach (FeedBatch batch in feed.ReadAllAsync(cursor, follows: false, call.Token))
                {
                    records.AddRange(
                        batch.Records.Where(selection.Includes).Select(one => ChangeRecords.Of(one, feed.NameOf(one))));
                    (cursor, read) = (batch.After, read + batch.Records.Count);
                    if (read >= PageRecords * feed.ShardCount)
                    {
                        return new ChangePage(records, $"{cursor}", IsAtHead: false);
                    }
                }
            }
            catch (FeedCursorException fault)
            {
                return ToError(fault);
            }

            return new ChangePage(records, $"{cursor}", IsAtHead: true);
        });

    public static TargetHost HostOf(AdminContext call) =>
        call.Process.OfGateway(
            node => node.Targets, "the feed is read in processes that serve S3: ask a ready gateway");

    /// <exception cref="AdminException">The feed is off, or cannot start there.</exception>
    public static async Task<FeedCursor> FindStartAsync(AdminContext call, string? cursor, string? since)
    {
        ChangeFeed feed = HostOf(call).Feed;
        try
        {
            return await feed.RefreshAsync(call.Token)
                ? await FeedSelection.FindStartAsync(feed, cursor, since, call.Token)
                : throw new AdminException(AdminError.Conflict("the change feed is off; see 'ambryctl feed enable'"));
        }
        catch (FormatException fault)
        {
            throw new AdminException(AdminError.Invalid(fault.Message));
        }
        catch (FeedCursorException fault)
        {
            throw new AdminException(ToError(fault));
        }
    }

    private static AdminError ToError(FeedCursorException fault) =>
        AdminError.Conflict($"{fault.Code}: {fault.Message} A fresh cursor is {fault.Fresh}");

    /// <summary>By name, so that a reader follows a bucket that is deleted and created again.</summary>
    private static async Task<FeedSelection> SelectAsync(AdminContext call, FeedRequest request)
    {
        if (request is { Bucket: { } name, Cursor: null, Since: null }
            && await call.Process.Store.FindBucketAsync(name, call.Token) is null)
        {
            throw new AdminException(AdminError.NotFound("there is no such bucket"));
        }

        ChangeFeed feed = HostOf(call).Feed;
        return new(request.Bucket is null ? null : record => feed.NameOf(record) == request.Bucket, request.Prefix);
    }
}
