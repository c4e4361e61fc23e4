using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Feed;
using Ambry.Control.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Control.Sites;

/// <summary>`ambryctl site`: forms, checks and changes a group of sites.</summary>
internal static class SiteCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The other site." };

    private static readonly Argument<string> Peer = new("PEER") { Description = "The site that has the versions." };

    private static readonly Argument<string> Bucket = new("BUCKET") { Description = "The bucket." };

    private static readonly Argument<string> AccessKey = new("ACCESSKEY") { Description = "The access key." };

    private static readonly Argument<string?> Key = new("KEY")
    {
        Description = "Only this key.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string> Invitation = new("INVITATION")
    {
        Description = $"The output of 'site add'; {GivenSecret.Forms}.",
    };

    private static readonly Option<string> OwnName =
        Valued("--own-name", "NAME", $"This site's name, at the first 'site add'; {SiteApi.OwnNameDefault} if absent.");

    private static readonly Option<string> OnlyPeer = Valued("--peer", "NAME", "Only this peer.");

    private static readonly Option<string> Wait =
        Valued("--wait", "DURATION", "How long two sites may take to catch up with each other; 60s if absent.");

    private static readonly Option<string> OnlyBucket = Valued("--bucket", "BUCKET", "Only this bucket.");

    private static readonly Option<string> Prefix = Valued("--prefix", "PREFIX", "Only keys with this prefix.");

    private static readonly Option<string> WritingSite =
        Valued("--writing-site", "NAME|any", "The only site that accepts the bucket's writes.");

    private static readonly Option<string> PeerReads =
        Valued("--peer-reads", "on|off", "Whether a read that misses asks the peers.").AcceptOnlyFromAmong("on", "off");

    private static readonly Option<bool> Yes = new("--yes") { Description = "Needed, as it cannot be undone." };

    private static readonly Option<bool> Force = new("--force") { Description = "Even if this site lacks data." };

    private static readonly Argument<string> Address = new("ADDRESS") { Description = "HOST:PORT of its listener." };

    [TopLevelVerb("site")]
    public static Command Create(ControlStreams io) => new("site", "Run one store at several sites, which all write.")
    {
        CreateAdd(io),
        FeedVerbs.Printing(
            io,
            new("join", "Make this empty store a site of the group that invited it.") { Invitation },
            SiteApi.Join,
            parsed => new(GivenSecret.Read(parsed.GetValue(Invitation), Console.In)!)),
        CreateStatus(io),
        JobVerbs.Verb(
            io,
            "verify",
            "Compare the versions, buckets and users of this site with its peers. Exit 1 if they differ.",
            SiteApi.Verify,
            (parsed, _) => new(parsed.GetValue(OnlyPeer), parsed.GetValue(Wait)),
            OnlyPeer,
            Wait),
        JobVerbs.Verb(
            io,
            "repair",
            "Read all content, and replace damaged content with a peer's copy. Exit 1 if some stays damaged.",
            SiteApi.Repair,
            (parsed, _) => new(parsed.GetValue(OnlyBucket), parsed.GetValue(Prefix)),
            OnlyBucket,
            Prefix),
        FeedVerbs.Printing(
            io, new("compare", "Merge all versions and deletions of every peer again."), SiteApi.Compare, _ => new()),
        FeedVerbs.Printing(
            io,
            new("promote", "Make this site the primary, which decides buckets and users.") { Yes, Force },
            SiteApi.Promote,
            parsed => Confirmed(
                parsed,
                new PromoteSiteRequest(parsed.GetValue(Force) ? true : null),
                "this site's users and settings replace those of all sites")),
        FeedVerbs.Printing(
            io,
            new("remove", "Remove a site from the group for good. Run it at the primary.") { Name, Yes, Force },
            SiteApi.Remove,
            parsed => Confirmed(
                parsed,
                new RemoveSiteRequest(parsed.GetValue(Name)!, parsed.GetValue(Force) ? true : null),
                "changes that only that site has are lost")),
        FeedVerbs.Printing(
            io,
            new("give-up", "Stop retrying a peer's failed versions, so its deletions apply.") { Peer, Bucket, Key },
            SiteApi.GiveUp,
            parsed => new(parsed.GetValue(Peer)!, parsed.GetValue(Bucket)!, parsed.GetValue(Key))),
        Blocking(io, new("block", "Refuse an access key at this site, also during a cut."), SiteApi.Block),
        Blocking(io, new("unblock", "End the block of an access key."), SiteApi.Unblock),
        CreateBucket(io),
        CreateAddress(io),
        CreateRetry(io),
        CreateWithdraw(io),
    };

    private static Option<string> Valued(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static T Confirmed<T>(ParseResult parsed, T request, string consequence) =>
        parsed.GetValue(Yes) ? request : throw new UsageException($"{consequence}; confirm with --yes.");

    private static Command Blocking(
        ControlStreams io, Command command, AdminOperation<BlockKeyRequest, TextLine> operation)
    {
        command.Arguments.Add(AccessKey);
        return FeedVerbs.Printing(io, command, operation, parsed => new(parsed.GetValue(AccessKey)!));
    }

    private static Command CreateAddress(ControlStreams io) => FeedVerbs.Printing(
        io,
        new("address", "Give a peer a new address. Needed only if both sites have moved.") { Name, Address },
        SiteApi.SetAddress,
        parsed => new(parsed.GetValue(Name)!, parsed.GetValue(Address)!));

    private static Command CreateRetry(ControlStreams io) => FeedVerbs.Printing(
        io,
        new("retry", "Try a peer's failed and skipped versions again.") { Peer },
        SiteApi.Retry,
        parsed => new(parsed.GetValue(Peer)!));

    private static Command CreateWithdraw(ControlStreams io) => FeedVerbs.Printing(
        io,
        new("withdraw", "End an invitation that no store has used. 'site status' lists them.") { Name },
        SiteApi.Withdraw,
        parsed => new(parsed.GetValue(Name)!));

    private static Command CreateAdd(ControlStreams io) => FeedVerbs.Calling(
        io,
        new("add", "Print an invitation for a new site. Run it where the data is.") { Name, OwnName, FeedVerbs.Json },
        async (parsed, target, token) =>
        {
            var request = new AddSiteRequest(parsed.GetValue(Name)!, parsed.GetValue(OwnName));
            (SiteInvitation added, string json) = await target.CallAsync(SiteApi.Add, request, token);
            io.Output.WriteLine(parsed.GetValue(FeedVerbs.Json) ? json : $"{(PlainText)added.Invitation}");
            io.Error.WriteLine(SiteText.Advise(added));
            return 0;
        });

    private static Command CreateStatus(ControlStreams io) => FeedVerbs.Calling(
        io,
        new("status", "Print the role, the peers and the changes at risk. Exit 1 on a problem.") { FeedVerbs.Json },
        async (parsed, target, token) =>
        {
            (SiteStatus status, string json) = await target.CallAsync(SiteApi.GetStatus, new NoRequest(), token);
            io.Output.WriteLine(parsed.GetValue(FeedVerbs.Json) ? json : SiteText.Describe(status));
            return status.Problems.Count > 0 ? ControlLine.Failed : 0;
        });

    private static Command CreateBucket(ControlStreams io) => FeedVerbs.Calling(
        io,
        new("bucket", "Print or set where a bucket is written, and whether its reads ask the peers.")
        {
            Bucket, WritingSite, PeerReads, FeedVerbs.Json,
        },
        async (parsed, target, token) =>
        {
            bool? asks = parsed.GetValue(PeerReads) is { } word ? word == "on" : null;
            var request = new SetSiteBucketRequest(parsed.GetValue(Bucket)!, parsed.GetValue(WritingSite), asks);
            (SiteBucket bucket, string json) = await (request is { WritingSite: null, PeerReads: null }
                ? target.CallAsync(SiteApi.GetBucket, new(request.Name), token)
                : target.CallAsync(SiteApi.SetBucket, request, token));
            io.Output.WriteLine(parsed.GetValue(FeedVerbs.Json) ? json : SiteText.Describe(bucket));
            return 0;
        });
}
