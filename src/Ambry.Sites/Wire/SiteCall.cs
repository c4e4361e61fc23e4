using System.Text.Json.Serialization.Metadata;

namespace Ambry.Sites.Wire;

/// <summary>An operation between sites. docs/formats.md, "Between sites", describes them. Immutable.</summary>
internal sealed record SiteCall<TRequest, TReply>(
    string Name, JsonTypeInfo<TRequest> Request, JsonTypeInfo<TReply> Reply, int LimitSeconds);

/// <summary>All operations whose reply is JSON, and the one that returns <see cref="ContentFrames"/>.</summary>
internal static class SiteCalls
{
    public const string Content = "content";

    /// <summary>The text of the refusal for a removed site. It is part of the protocol.</summary>
    public const string RemovedRefusal = "it has removed this site from the group";

    public static readonly SiteCall<JoinRequest, JoinReply> Join =
        new("join", SiteJson.Default.JoinRequest, SiteJson.Default.JoinReply, 30);

    public static readonly SiteCall<Nothing, SiteProgress> Begin =
        new("begin", SiteJson.Default.Nothing, SiteJson.Default.SiteProgress, 30);

    public static readonly SiteCall<Nothing, SiteProgress> Progress =
        new("progress", SiteJson.Default.Nothing, SiteJson.Default.SiteProgress, 5);

    /// <summary>The header of the reply has a new mark.</summary>
    public static readonly SiteCall<Nothing, Nothing> Mark =
        new("mark", SiteJson.Default.Nothing, SiteJson.Default.Nothing, 15);

    public static readonly SiteCall<PullRequest, SitePage> Pull =
        new("pull", SiteJson.Default.PullRequest, SiteJson.Default.SitePage, 15);

    public static readonly SiteCall<ScanPosition, SitePage> Scan =
        new("scan", SiteJson.Default.ScanPosition, SiteJson.Default.SitePage, 30);

    public static readonly SiteCall<FindRequest, SitePage> Find =
        new("find", SiteJson.Default.FindRequest, SiteJson.Default.SitePage, 30);

    public static readonly SiteCall<ControlRequest, ControlPage> Control =
        new("control", SiteJson.Default.ControlRequest, SiteJson.Default.ControlPage, 20);

    public static readonly SiteCall<ControlChange, ChangeReply> Change =
        new("change", SiteJson.Default.ControlChange, SiteJson.Default.ChangeReply, 30);

    public static readonly SiteCall<ControlMark, Answer> Copied =
        new("copied", SiteJson.Default.ControlMark, SiteJson.Default.Answer, 3);

    public static readonly SiteCall<BucketRequest, Answer> Bucket =
        new("bucket", SiteJson.Default.BucketRequest, SiteJson.Default.Answer, 10);
}
