using System.Globalization;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Status;
using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Sts;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Sites;
using Ambry.Sites.Checks;

namespace Ambry.Admin.Handlers;

internal static class SiteHandlers
{
    private const int UnversionedMax = 20;
    private const int KnownKeysMax = 1000;

    private static readonly TimeSpan WaitDefault = TimeSpan.FromMinutes(1);

    public static readonly AdminHandler GetStatus = Of(SiteApi.GetStatus, async (call, sites, _) =>
    {
        var now = call.Process.Time.GetUtcNow();
        string[] blocked = [.. await BlockedKeys.ListAsync(call.Process.Store.Settings, call.Token)];
        if (await sites.ReadReportAsync(call.Token) is not { } report)
        {
            return new SiteStatus(null, [], blocked, []);
        }

        var invitations = await sites.Joins.ListAsync(call.Token);
        return ToStatus(report, blocked, await ScannerRules.CheckAsync(call.Process, call.Token), now) with
        {
            Invitations = [.. invitations.Select(one => new OpenSiteInvitation(one.Name, one.Expires))],
            Removed = [.. (await sites.Administration.ListKnownSecretsAsync(call.Token)).Select(ToRemoved)],
        };
    });

    public static readonly AdminHandler Add = Of(SiteApi.Add, async (call, sites, request) =>
    {
        string ownName = request.OwnName ?? SiteApi.OwnNameDefault;
        if (IsAny(request.Name) || IsAny(ownName))
        {
            throw new SiteRefusedException($"'{SiteApi.AnySite}' stands for all sites, so it cannot name one");
        }

        if (request.OwnName is not null && await sites.ReadReportAsync(call.Token) is { } own
            && !own.Name.Equals(ownName, StringComparison.OrdinalIgnoreCase))
        {
            throw new SiteRefusedException($"this site has the name {own.Name}, which cannot be changed");
        }

        string[] unversioned =
        [
            .. (await call.Process.Store.ListBucketsAsync(call.Token))
                .Where(bucket => bucket.Versioning != VersioningMode.Enabled).Select(bucket => bucket.Name),
        ];
        string invitation = await sites.Joins.InviteAsync(request.Name, ownName, call.Token);
        return new SiteInvitation(invitation, [.. unversioned.Take(UnversionedMax)], unversioned.Length);
    });

    public static readonly AdminHandler Withdraw = Of(SiteApi.Withdraw, async (call, sites, request) =>
        await sites.Joins.TryWithdrawAsync(request.Name, call.Token)
            ? new TextLine($"the invitation for {request.Name} is withdrawn")
            : throw NotFound("this site has no open invitation of that name; 'site remove' ends a membership"));

    public static readonly AdminHandler Join = Of(SiteApi.Join, async (call, sites, request) =>
    {
        call.Note = $"as {await sites.Joins.JoinAsync(request.Invitation, call.Token)}";
        return new TextLine($"this store has joined {call.Note}; 'ambryctl site status' shows its progress");
    });

    public static readonly AdminHandler Promote = Of(SiteApi.Promote, async (call, sites, request) =>
    {
        string? lack = await sites.Administration.PromoteAsync(request.Force == true, call.Token);
        return WithWarning(call, "this site is the primary", lack);
    });

    public static readonly AdminHandler Remove = Of(SiteApi.Remove, async (call, sites, request) =>
    {
        // A former primary may still have an invitation for a name that another one has admitted.
        if (await sites.Joins.TryWithdrawAsync(request.Name, call.Token)
            && !(await RequireGroupAsync(call)).Peers.Any(
                peer => peer.Name.Equals(request.Name, StringComparison.OrdinalIgnoreCase)))
        {
            return new TextLine($"the invitation for {request.Name} is withdrawn");
        }

        const string Secrets = "it still knows the group's secrets, which 'ambryctl site status' lists";
        string? lack = await sites.Administration.RemoveAsync(request.Name, request.Force == true, call.Token);
        return WithWarning(call, $"the site {request.Name} is removed; {Secrets}", lack);
    });

    public static readonly AdminHandler SetAddress = Of(SiteApi.SetAddress, async (call, sites, request) =>
    {
        if (SiteSettings.ToUrl(request.Address) is null)
        {
            throw new AdminException(AdminError.Invalid("the address has to be HOST:PORT"));
        }

        await sites.Administration.SetAddressAsync(request.Name, request.Address, call.Token);
        return new TextLine($"the site {request.Name} answers at {request.Address}");
    });

    public static readonly AdminHandler Retry = Of(SiteApi.Retry, async (call, sites, request) =>
    {
        long count = await sites.Administration.RetryAsync(request.Name, call.Token);
        call.Note = $"{count} {(count == 1 ? "version is" : "versions are")} tried again";
        return new TextLine($"{call.Note}; 'ambryctl site status' shows the result");
    });

    public static readonly AdminHandler Compare = Of(SiteApi.Compare, async (call, sites, _) =>
    {
        await sites.Administration.CompareAsync(call.Token);
        return new TextLine("the comparison has begun; 'ambryctl site status' shows its progress");
    });

    public static readonly AdminHandler GiveUp = Of(SiteApi.GiveUp, async (call, sites, request) =>
    {
        long count = await sites.Administration.GiveUpAsync(request.Name, request.Bucket, request.Key, call.Token);
        call.Note = $"{count} failed {(count == 1 ? "version" : "versions")} given up";
        return count > 0 ? new TextLine(call.Note) : throw NotFound("no failed version matches");
    });

    public static readonly AdminHandler Block = Of(SiteApi.Block, async (call, _, request) =>
    {
        // Outside a group an earlier release may open the store, and would ignore the block.
        string key = KeyOf(request);
        await RequireGroupAsync(call);
        await BlockedKeys.BlockAsync(call.Process.Store.Settings, key, call.Token);
        await call.ApplyAccessAsync([BlockedKeys.Prefix + key]);
        return new TextLine($"{request.Key} is blocked at this site only");
    });

    public static readonly AdminHandler Unblock = Of(SiteApi.Unblock, async (call, _, request) =>
    {
        var settings = call.Process.Store.Settings;
        if (!(await BlockedKeys.ListAsync(settings, call.Token)).Contains(request.Key))
        {
            throw NotFound("that access key is not blocked at this site");
        }

        await BlockedKeys.UnblockAsync(settings, request.Key, call.Token);
        await call.ApplyAccessAsync([BlockedKeys.Prefix + request.Key]);
        return new TextLine($"{request.Key} is no longer blocked");
    });

    public static readonly AdminHandler GetBucket = Of(SiteApi.GetBucket, async (call, sites, request) =>
        Describe(await RequireGroupAsync(call), await RequireBucketAsync(call, request.Name)));

    public static readonly AdminHandler SetBucket = Of(SiteApi.SetBucket, async (call, sites, request) =>
    {
        var (report, bucket) = (await RequireGroupAsync(call), await RequireBucketAsync(call, request.Name));
        if (request.WritingSite is { } name)
        {
            int? number = IsAny(name) ? null : await sites.Administration.NumberOfAsync(name, call.Token);
            bucket = await SetAsync(
                call, bucket, BucketSettingNames.WritingSite, number?.ToString(CultureInfo.InvariantCulture));
        }

        if (request.PeerReads is { } asks)
        {
            bucket = await SetAsync(call, bucket, BucketSettingNames.LocalReads, asks ? null : "1");
        }

        SiteBucket result = Describe(report, bucket);
        call.Note = $"writing site {result.WritingSite ?? SiteApi.AnySite}, peer reads {result.PeerReads}";
        return result;
    });

    public static readonly AdminHandler Verify = AdminHandler.Of(SiteApi.Verify, async (call, request) =>
    {
        TimeSpan wait = WaitDefault;
        if (request.Wait is not null && !Quantity.TryParseDuration(request.Wait, out wait))
        {
            return AdminError.Invalid("wait has to be a duration, such as 60s");
        }

        string? peer = request.Peer?.ToLowerInvariant();
        return (await RequireGroupAsync(call)).Peers.Any(one => one.Name == (peer ?? one.Name))
            ? await JobHandlers.StartAsync(call, new SiteJobs(SitesOf(call)).Verify(peer, wait))
            : AdminError.NotFound($"this site has no peer {peer}".TrimEnd());
    });

    public static readonly AdminHandler Repair = AdminHandler.Of(SiteApi.Repair, async (call, request) =>
    {
        await RequireGroupAsync(call);
        string? bucket = request.Bucket is null ? null : (await RequireBucketAsync(call, request.Bucket)).Name;
        return await JobHandlers.StartAsync(call, new SiteJobs(SitesOf(call)).Repair(bucket, request.Prefix ?? ""));
    });

    public static async ValueTask<bool> IsSiteAsync(AdminContext call) =>
        call.Process.Node.Sites is { } sites && await sites.IsInGroupAsync(call.Token);

    /// <summary>A refusal is the operator's mistake; any other IOException stays a 503.</summary>
    private static AdminHandler Of<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, Func<AdminContext, SiteNode, TRequest, Task<TResponse>> run)
        where TRequest : class
        where TResponse : class => AdminHandler.Of<TRequest, TResponse>(operation, async (call, request) =>
        {
            try
            {
                return await run(call, SitesOf(call), request);
            }
            catch (SiteRefusedException refusal)
            {
                return AdminError.Conflict(refusal.Message);
            }
        });

    private static SiteNode SitesOf(AdminContext call) =>
        call.Process.OfGateway(node => node.Sites, "sites are run by processes that serve S3: ask a ready gateway");

    private static TextLine WithWarning(AdminContext call, string result, string? lack)
    {
        if (lack is not null)
        {
            call.Note = lack;
        }

        return new TextLine(lack is null ? result : $"{result}; warning: {lack}");
    }

    private static RemovedSite ToRemoved(IGrouping<string, string> known)
    {
        string[] keys = Below(CredentialRecord.Prefix);
        bool hasSessionKey = known.Contains(SessionState.SettingName);
        return new(known.Key, [.. keys.Take(KnownKeysMax)], keys.Length, Below(KmsKey.Prefix), hasSessionKey);

        string[] Below(string prefix) =>
        [
            .. known.Where(one => one.StartsWith(prefix, StringComparison.Ordinal)).Select(one => one[prefix.Length..]),
        ];
    }

    private static bool IsAny(string name) => name.Equals(SiteApi.AnySite, StringComparison.OrdinalIgnoreCase);

    private static AdminException NotFound(string message) => new(AdminError.NotFound(message));

    private static string KeyOf(BlockKeyRequest request) =>
        request.Key.Length <= 128 && !request.Key.AsSpan().ContainsAnyExceptInRange('!', '~')
            ? request.Key
            : throw new AdminException(AdminError.Invalid("an access key has up to 128 characters, and no blanks"));

    private static async Task<SiteReport> RequireGroupAsync(AdminContext call) =>
        await SitesOf(call).ReadReportAsync(call.Token)
        ?? throw new AdminException(AdminError.Conflict("this store belongs to no group of sites"));

    private static async Task<BucketRecord> RequireBucketAsync(AdminContext call, string name) =>
        await call.Process.Store.FindBucketAsync(name, call.Token) ?? throw NotFound("there is no such bucket");

    private static async Task<BucketRecord> SetAsync(AdminContext call, BucketRecord bucket, string name, string? text)
    {
        var value = text is null ? default(ReadOnlyMemory<byte>?) : Encoding.ASCII.GetBytes(text);
        var (error, changed) = await call.Process.Store.SetBucketSettingAsync(bucket, name, value, call.Token);
        return error switch
        {
            MetadataError.None => changed!,
            MetadataError.NoSuchBucket => throw NotFound("there is no such bucket"),
            _ => throw new IOException($"the bucket cannot be changed now ({error}); that needs the primary site"),
        };
    }

    private static SiteBucket Describe(SiteReport report, BucketRecord bucket)
    {
        string? writer = null;
        if (bucket.Settings.TryGetValue(BucketSettingNames.WritingSite, out var value)
            && int.TryParse(value.Span, CultureInfo.InvariantCulture, out int number))
        {
            writer = number == report.Number
                ? report.Name
                : report.Peers.FirstOrDefault(peer => peer.Number == number)?.Name ?? "(a removed site)";
        }

        return new SiteBucket(bucket.Name, writer, !bucket.HasSetting(BucketSettingNames.LocalReads));
    }

    private static SiteStatus ToStatus(SiteReport report, string[] blocked, StatusFinding[] others, DateTimeOffset now)
    {
        var (changes, sizeBytes, oldest, isLowerBound) = report.AtRisk;
        var atRisk = new ChangesAtRisk(changes, sizeBytes, AgeOf(oldest), isLowerBound);
        return new SiteStatus(
            new OwnSite(report.Name, report.Primary, report.Epoch, report.NeedsPromotion, report.RestoredFrom, atRisk)
            {
                IsFirstCopy = report.IsFirstCopy,
                IsRemoved = report.IsRemoved,
                RolledBackAt = report.RolledBackAt,
            },
            [
                .. report.Peers.Select(peer => new PeerSite(
                    peer.Name,
                    peer.Addresses,
                    peer.Fault,
                    peer.ComparesAt,
                    peer.IsComparing,
                    peer.Lacks,
                    AgeOf(peer.LacksSince),
                    [.. peer.Failed.Select(one => new FailedSiteVersion(one.Bucket, one.Key, one.Cause))],
                    peer.Notes)
                {
                    ClockSkewSeconds = (long?)peer.Skew?.TotalSeconds,
                    FailedCount = peer.FailedCount,
                    Skipped = [.. peer.Skipped.Select(one => new FailedSiteVersion(one.Bucket, one.Key, one.Cause))],
                    SkippedCount = peer.SkippedCount,
                }),
            ],
            blocked,
            [.. SiteRules.Check(report, now), .. others]);

        long AgeOf(DateTimeOffset? time) => (long)Math.Max(0, (now - time)?.TotalSeconds ?? 0);
    }
}
