using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>`ambryctl target items`, `retry` and `skip`: the items that a target has not taken.</summary>
internal static class TargetItemVerbs
{
    /// <summary>One JSON object is built in memory, while lines are printed as they come.</summary>
    private const int JsonItemsMax = 100_000;

    private static readonly Argument<string> Name = new("NAME") { Description = "The target." };

    private static readonly Option<string> Bucket = new("--bucket") { Description = "Only the items of this bucket." };

    private static readonly Option<string> Key = new("--key") { Description = "Only those of this key in it." };

    private static readonly Option<bool> All = new("--all") { Description = "The items of all buckets." };

    public static Command List(ControlStreams io) => Create(
        io,
        new("items", "Name the events, purges or versions that have failed. Exit 1 if there are any."),
        TargetApi.ListItems);

    public static Command Retry(ControlStreams io) => Create(
        io, new("retry", "Try the failed items again. Exit 1 if any stays set aside."), TargetApi.RetryItems);

    public static Command Skip(ControlStreams io) => Create(
        io, new("skip", "Give failed items up, so that the target never gets them.") { All }, TargetApi.SkipItems);

    private static Command Create(
        ControlStreams io, Command command, AdminOperation<TargetItemsRequest, TargetItemPage> operation)
    {
        command.Arguments.Add(Name);
        Array.ForEach<Option>([Bucket, Key, FeedVerbs.Json], command.Options.Add);
        return FeedVerbs.Calling(io, command, async (parsed, target, token) =>
        {
            TargetItemsRequest request = Read(parsed, skips: operation == TargetApi.SkipItems);
            var (kept, count, hasLeft) = (new List<TargetItemLine>(), 0L, false);
            bool isJson = parsed.GetValue(FeedVerbs.Json);
            do
            {
                var (page, _) = await target.CallAsync(operation, request, token);
                (request, count) = (request with { From = page.Next }, count + page.Items.Count);
                hasLeft |= page.Items.Any(item => item.State == TargetItemLine.SetAside);
                kept.AddRange(page.Items.Take(isJson ? JsonItemsMax - kept.Count : 0));
                io.Output.Write(isJson ? "" : string.Concat(page.Items.Select(Describe)));
            }
            while (request.From is not null);
            io.Output.WriteLine(
                isJson ? Formats.ToJson(new TargetItemPage(kept, null)) : Formats.Count(count, "item"));

            // A key without a failed item is probably misspelt.
            bool fails =
                operation == TargetApi.ListItems ? count > 0 : hasLeft || (count == 0 && request.Key is not null);
            return fails ? ControlLine.Failed : 0;
        });
    }

    private static TargetItemsRequest Read(ParseResult parsed, bool skips)
    {
        var request = new TargetItemsRequest(
            parsed.GetValue(Name)!, parsed.GetValue(Bucket), parsed.GetValue(Key), skips ? parsed.GetValue(All) : null);
        return request switch
        {
            { Bucket: null, Key: not null } => throw new UsageException("--key needs --bucket."),
            { Bucket: null, All: false } => throw new UsageException("a skip needs --bucket or --all."),
            _ => request,
        };
    }

    private static string Describe(TargetItemLine item) => (PlainText)(
        $"{item.State}: {item.Bucket}/{item.Key}{(item.VersionId is { } id ? $" version {id}" : "")}: {item.Cause}")
        + "\n";
}
