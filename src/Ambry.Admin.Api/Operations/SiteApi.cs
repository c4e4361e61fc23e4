using System.Text.Json.Serialization;
using Ambry.Access;

namespace Ambry.Admin.Api;

/// <summary>The group of sites that a store belongs to. Only gateways answer.</summary>
public static class SiteApi
{
    public const string OwnNameDefault = "main";

    /// <summary>The name that lets every site write a bucket.</summary>
    public const string AnySite = "any";

    public static readonly AdminOperation<NoRequest, SiteStatus> GetStatus = new(
        "GET /sites",
        "ambry:GetSites",
        OperatorRight.Read,
        "Returns this site's role, its peers and the changes that no peer has; gateways only.")
    {
        Page = "../sites.md",
    };

    public static readonly AdminOperation<AddSiteRequest, SiteInvitation> Add = new(
        "POST /sites/peers/{name}",
        "ambry:AddSite",
        OperatorRight.Operate,
        "Returns an invitation, which gives one store all data and secrets. The first one founds the group.");

    public static readonly AdminOperation<WithdrawInvitationRequest, TextLine> Withdraw = new(
        "DELETE /sites/invitations/{name}",
        "ambry:WithdrawSiteInvitation",
        OperatorRight.Operate,
        "Ends an invitation that no store has used.");

    public static readonly AdminOperation<JoinSiteRequest, TextLine> Join = new(
        "POST /sites/join", "ambry:JoinSite", OperatorRight.Operate, "Makes this empty store a site of a group.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
        Timeout = TimeSpan.FromSeconds(90),
    };

    public static readonly AdminOperation<PromoteSiteRequest, TextLine> Promote = new(
        "POST /sites/promote", "ambry:PromoteSite", OperatorRight.Operate, "Makes this site the primary.");

    public static readonly AdminOperation<RemoveSiteRequest, TextLine> Remove = new(
        "DELETE /sites/peers/{name}", "ambry:RemoveSite", OperatorRight.Operate, "Removes a site for good.")
    {
        Timeout = TimeSpan.FromSeconds(60),
    };

    public static readonly AdminOperation<SetSiteAddressRequest, TextLine> SetAddress = new(
        "POST /sites/peers/{name}/address",
        "ambry:SetSiteAddress",
        OperatorRight.Operate,
        "Gives a peer a new address, if it answers there.")
    {
        Timeout = TimeSpan.FromSeconds(60),
    };

    public static readonly AdminOperation<RetryVersionsRequest, TextLine> Retry = new(
        "POST /sites/peers/{name}/retry",
        "ambry:RetrySiteVersions",
        OperatorRight.Operate,
        "Tries a peer's failed and skipped versions again.");

    public static readonly AdminOperation<VerifySitesRequest, JobReport> Verify = new(
        "POST /sites/verify",
        "ambry:VerifySites",
        OperatorRight.Operate,
        "Starts a job that compares the versions of this site with those of its peers.");

    public static readonly AdminOperation<RepairSiteRequest, JobReport> Repair = new(
        "POST /sites/repair",
        "ambry:RepairSite",
        OperatorRight.Operate,
        "Starts a job that reads all content, and replaces damaged content with a peer's copy.");

    public static readonly AdminOperation<NoRequest, TextLine> Compare = new(
        "POST /sites/compare",
        "ambry:CompareSites",
        OperatorRight.Operate,
        "Makes this site merge all versions and deletions of every peer again.");

    public static readonly AdminOperation<GiveUpVersionsRequest, TextLine> GiveUp = new(
        "POST /sites/peers/{name}/give-up",
        "ambry:GiveUpSiteVersions",
        OperatorRight.Operate,
        "Stops retrying a peer's failed versions, so that its deletions apply again.");

    public static readonly AdminOperation<BlockKeyRequest, TextLine> Block = new(
        "POST /sites/blocked/{key}", "ambry:BlockKey", OperatorRight.Operate, "Refuses an access key at this site.");

    public static readonly AdminOperation<BlockKeyRequest, TextLine> Unblock = new(
        "DELETE /sites/blocked/{key}", "ambry:BlockKey", OperatorRight.Operate, "Ends the block of an access key.");

    public static readonly AdminOperation<GetSiteBucketRequest, SiteBucket> GetBucket = new(
        "GET /sites/buckets/{name}",
        "ambry:GetSiteBucket",
        OperatorRight.Read,
        "Returns a bucket's writing site, and whether its reads ask the peers.");

    public static readonly AdminOperation<SetSiteBucketRequest, SiteBucket> SetBucket = new(
        "POST /sites/buckets/{name}",
        "ambry:SetSiteBucket",
        OperatorRight.Operate,
        "Sets either of the two for all sites.")
    {
        BodyBytesMax = AdminOperation.SmallBodyBytesMax,
    };
}

/// <param name="OwnName">This site's name if the request founds the group.</param>
public sealed record AddSiteRequest(string Name, string? OwnName = null);

/// <param name="Invitation">A secret.</param>
/// <param name="Unversioned">The first of the buckets in which the later of two concurrent writes wins.</param>
public sealed record SiteInvitation(string Invitation, IReadOnlyList<string> Unversioned, int UnversionedCount);

public sealed record WithdrawInvitationRequest(string Name);

public sealed record JoinSiteRequest(string Invitation);

/// <param name="Force">Also promotes a site that was rolled back, or whose first copy is not complete.</param>
public sealed record PromoteSiteRequest(bool? Force = null);

/// <param name="Force">Also removes a site whose data this one has not copied yet.</param>
public sealed record RemoveSiteRequest(string Name, bool? Force = null);

/// <param name="Address">HOST:PORT of the peer's site listener.</param>
public sealed record SetSiteAddressRequest(string Name, string Address);

public sealed record RetryVersionsRequest(string Name);

/// <param name="Wait">How long two sites may take to catch up with each other; 60s by default.</param>
public sealed record VerifySitesRequest(string? Peer = null, string? Wait = null);

public sealed record RepairSiteRequest(string? Bucket = null, string? Prefix = null);

/// <param name="Key">Null for all of the bucket.</param>
public sealed record GiveUpVersionsRequest(string Name, string Bucket, string? Key = null);

public sealed record BlockKeyRequest(string Key);

public sealed record GetSiteBucketRequest(string Name);

/// <param name="WritingSite">A site's name, or "any". Null keeps a setting.</param>
public sealed record SetSiteBucketRequest(string Name, string? WritingSite = null, bool? PeerReads = null);

/// <param name="WritingSite">Null if every site accepts writes.</param>
public sealed record SiteBucket(string Name, string? WritingSite, bool PeerReads);

[JsonSerializable(typeof(SiteStatus))]
[JsonSerializable(typeof(AddSiteRequest))]
[JsonSerializable(typeof(SiteInvitation))]
[JsonSerializable(typeof(WithdrawInvitationRequest))]
[JsonSerializable(typeof(JoinSiteRequest))]
[JsonSerializable(typeof(RemoveSiteRequest))]
[JsonSerializable(typeof(PromoteSiteRequest))]
[JsonSerializable(typeof(SetSiteAddressRequest))]
[JsonSerializable(typeof(RetryVersionsRequest))]
[JsonSerializable(typeof(VerifySitesRequest))]
[JsonSerializable(typeof(RepairSiteRequest))]
[JsonSerializable(typeof(GiveUpVersionsRequest))]
[JsonSerializable(typeof(BlockKeyRequest))]
[JsonSerializable(typeof(GetSiteBucketRequest))]
[JsonSerializable(typeof(SetSiteBucketRequest))]
[JsonSerializable(typeof(SiteBucket))]
internal sealed partial class SiteApiJson : JsonSerializerContext;
