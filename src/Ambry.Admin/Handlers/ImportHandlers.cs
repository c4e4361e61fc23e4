using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Configuration;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Objects;
using Ambry.S3.Client;

namespace Ambry.Admin.Handlers;

internal static class ImportHandlers
{
    private const string NoGateway = "imports run in processes that serve S3: ask a ready gateway";

    public static readonly AdminHandler Start = AdminHandler.Of(ImportApi.Start, async (call, request) =>
    {
        if (await SiteHandlers.IsSiteAsync(call))
        {
            return AdminError.Conflict(
                "a site cannot import: imported versions would lie below the deletions of other sites. "
                + "Copy the objects with an S3 client");
        }

        try
        {
            JobPlan plan = await PlanAsync(ServicesOf(call), call.Process.Node, request, call.Token);
            call.Note = $"{ImportStart.NameOf(request.Name, request.From)} from {request.From}";
            return await JobHandlers.StartAsync(call, plan);
        }
        catch (SourceException refusal)
        {
            return AdminError.Invalid(refusal.Message);
        }
    });

    public static readonly AdminHandler List = AdminHandler.Of<NoRequest, ImportList>(ImportApi.List, async (call, _) =>
        new ImportList(
        [
            .. (await ServicesOf(call).Catalog.ListAsync(call.Token)).Select(import => new ImportLine(
                import.Name,
                import.From,
                [.. import.Buckets.Select(bucket => bucket.Name)],
                import.FallbackSince,
                FindJob(call, import.Name) is { } job ? JobHandlers.ToReport(job) with { Findings = [] } : null)
            {
                Problems = import.ProblemCount,
                Waived = import.WaivedCount,
                Hindrance = import.From == OwnDrives.Name && ServicesOf(call).Sources.Own?.Hindrance is { } why
                    ? $"{why.Problem}. {why.Remedy}"
                    : null,
            }),
        ])
        {
            IsOnDrives = ServicesOf(call).Sources.Own?.Watch.Last?.Stamp > 0,
            Unconfirmed = await ConfirmationOf(call).ListOpenAsync(call.Token),
        });

    public static readonly AdminHandler Finish = AdminHandler.Of(ImportApi.Finish, async (call, request) =>
    {
        ImportServices services = ServicesOf(call);
        call.Note = request.Force ? "forced" : null;
        return await services.Catalog.FindAsync(ValidName(request.Name), call.Token) is { } import
            ? await JobHandlers.StartAsync(
                call, new ImportJobs(services, call.Process.Node).PlanFinish(import, request.Force))
            : AdminError.NotFound($"there is no incomplete import '{request.Name}'");
    });

    public static readonly AdminHandler Free = AdminHandler.Of(ImportApi.Free, async (call, _) =>
    {
        ImportServices services = ServicesOf(call);
        var jobs = new ImportJobs(services, call.Process.Node);
        try
        {
            using DriveSource source = services.Sources.OpenOwn();
            if (!source.Own!.IsDurable || !(await DriveState.ReadAsync(services, call.Token)).IsSetUp)
            {
                return AdminError.Conflict(source.Own.IsDurable
                    ? "not now: the server is starting"
                    : "with the durability 'interval', a power cut could take the only copy");
            }

            // This job copies too, and the import goes on after it.
            if (jobs.Find(OwnDrives.Name) is { Kind: not ImportJobs.FreeKind } other)
            {
                await jobs.StopAsync(other, call.Token);
            }

            return await JobHandlers.StartAsync(call, jobs.PlanFree(source.Stamp));
        }
        catch (SourceException refusal)
        {
            return AdminError.Conflict(refusal.Message);
        }
    });

    public static readonly AdminHandler Confirm =
        JobHandlers.Starting(ImportApi.Confirm, (call, _) => ConfirmationOf(call).Plan);

    private static MoveConfirmation ConfirmationOf(AdminContext call) =>
        new(ServicesOf(call), FeedHandlers.HostOf(call));

    private static ImportServices ServicesOf(AdminContext call) =>
        call.Process.OfGateway(node => node.Imports, NoGateway);

    private static AdminJob? FindJob(AdminContext call, string name) =>
        new ImportJobs(ServicesOf(call), call.Process.Node).Find(name);

    private static string ValidName(string name) =>
        name.Length <= 64 ? name : throw new AdminException(AdminError.NotFound("there is no such import"));

    /// <summary>Records a run, unless it is a dry one.</summary>
    public static async Task<JobPlan> PlanAsync(
        ImportServices services, INodeComponents node, StartImportRequest request, CancellationToken token)
    {
        ImportOptions options = OptionsOf(request);
        S3Keys? keys = KeysOf(request);
        var import = new ImportDefinition(ImportStart.NameOf(request.Name, request.From), request.From)
        {
            Into = request.Into,
            Authority = request.Authority,
            Addressing = AddressingOf(request.Addressing),
            Start = services.Ids.NextId(),
            Fallback = request.Fallback ? services.Ids.NextId() : default,
            FallbackSince = request.Fallback ? services.Time.GetUtcNow() : null,
        };
        var start = new ImportStart(services);
        var (buckets, listed) = await start.ProbeAsync(import, keys, options.Buckets, token);
        ImportDefinition? open = await services.Catalog.FindAsync(import.Name, token);
        var origin = await services.Origins.IdentifyAsync(import, request.Name is not null, listed, token);
        if (open is not null)
        {
            origin = origin with { Id = open.Origin, IsSuccessor = false };
        }

        import = import with { Origin = origin.Id, Waived = [.. (request.Waive ?? []).Union(open?.Waived ?? [])] };
        string[] leftOut = import.Name == OwnDrives.Name && options.HasAllBuckets
            ? await DriveState.ListDeletedAsync(services, token)
            : [];
        string[] complete = await ListCompleteAsync(services, open, import.From, options, token);
        options = options with { Buckets = [.. buckets.Except([.. leftOut, .. complete])] };
        var progress = new ImportProgress(import.Name, options)
        {
            Complete = [.. complete.Except(leftOut)],
            IsSuccessor = origin.IsSuccessor,
        };
        if (request.Remove && await DriveState.HasFreedAsync(services, origin.Id, token))
        {
            throw SourceException.Refused("this source's objects were freed, so --remove would take their only copies");
        }

        var jobs = new ImportJobs(services, node);
        if (request.DryRun)
        {
            return jobs.PlanDryRun(import, keys, progress);
        }

        if (jobs.Find(import.Name) is { End: null } running)
        {
            throw new AdminException(AdminError.Conflict($"not now: the import runs; see GET /jobs?id={running.Id}"));
        }

        import = import with { Unsettled = progress.Options.ListSubjects() };
        await start.RecordAsync(
            import, keys, hasOwnName: request.Name is not null || import.From == OwnDrives.Name, token);
        await services.Origins.RecordAsync(origin, token);
        return jobs.Plan(progress);
    }

    /// <summary>
    /// The buckets that a run for the remaining problems leaves alone. It would hold their rules again, and bring back
    /// what these have removed.
    /// </summary>
    private static async Task<string[]> ListCompleteAsync(
        ImportServices services, ImportDefinition? open, string from, ImportOptions options, CancellationToken token)
    {
        bool asksMore = options is not { HasAllBuckets: true, Removes: false, Restores: false, VerifiesContent: false };
        bool hasChanged = from == OwnDrives.Name
            && services.Sources.Own!.Watch.Look().Stamp > (await DriveState.ReadAsync(services, token)).Stamp;
        return open is null || asksMore || hasChanged ? [] : open.ListComplete();
    }

    private static S3Addressing AddressingOf(string? text) => text switch
    {
        null or "auto" => S3Addressing.Auto,
        "path" => S3Addressing.Path,
        "virtual" => S3Addressing.Virtual,
        _ => throw SourceException.Refused("the addressing must be auto, path or virtual"),
    };

    private static S3Keys? KeysOf(StartImportRequest request) => (request.AccessKey, request.SecretKey) switch
    {
        (null, null) when request.SessionToken is null => null,
        ({ Length: > 0 } access, { Length: > 0 } secret)
            when !(access + request.SessionToken).AsSpan().ContainsAnyExceptInRange('!', '~') =>
            new S3Keys(access, secret, request.SessionToken),
        _ => throw SourceException.Refused("the source's access key and secret key need each other, and no blanks"),
    };

    private static ImportOptions OptionsOf(StartImportRequest request)
    {
        long bandwidth = 0;
        if (request.Bandwidth?.Replace("/s", "", StringComparison.Ordinal) is { } text
            && (!Quantity.TryParseBytes(text, out bandwidth) || bandwidth < 1024))
        {
            throw SourceException.Refused("the bandwidth must be bytes per second from 1KiB, such as 50MiB");
        }

        IReadOnlyList<string> buckets = request.Buckets ?? [];
        if (request.Parallel is < 1 or > ImportApi.ParallelMax
            || buckets.Any(name => string.IsNullOrEmpty(name) || name.Contains('/')))
        {
            throw SourceException.Refused($"parallel must be 1 to {ImportApi.ParallelMax}, and a bucket a plain name");
        }

        if (request.Waive?.Except(Waivers.All).Any() == true)
        {
            throw SourceException.Refused($"only these can be waived: {string.Join(", ", Waivers.All)}");
        }

        // A share of the bandwidth below this rate would miss the deadline of a large object.
        int parallel = request.Parallel ?? ImportApi.ParallelDefault;
        return new ImportOptions(
            buckets,
            request.Users ?? buckets.Count == 0,
            request.DryRun,
            request.Remove,
            request.VerifyContent,
            bandwidth,
            bandwidth == 0 ? parallel : (int)Math.Clamp(bandwidth / ObjectImports.BytesPerSecondMin, 1, parallel))
        {
            HasAllBuckets = buckets.Count == 0,
            Restores = request.Restore,
            AppliesSettings = request.ApplySettings,
        };
    }
}
