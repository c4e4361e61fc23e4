using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Backup.Format;
using Ambry.Backup.Restore;
using Ambry.Backup.Runs;
using Ambry.Backup.Targets;
using Ambry.Import;
using Ambry.Import.Sources;

namespace Ambry.Admin.Handlers;

internal static class BackupRestoreHandlers
{
    public static readonly AdminHandler Start = AdminHandler.Of(BackupRestoreApi.Start, async (call, request) =>
    {
        BackupRunner runner = FullBackupHandlers.RunnerOf(call);
        if (FindFault(request) is { } fault)
        {
            return AdminError.Invalid(fault);
        }

        if (await SiteHandlers.IsSiteAsync(call))
        {
            return AdminError.Conflict(
                "a site cannot restore: restored versions would lie below the deletions of other sites. "
                + "Restore into a separate store, and copy the objects with an S3 client");
        }

        ImportServices services = call.Process.Node.Imports!;
        var jobs = new ImportJobs(services, call.Process.Node);
        if (!request.DryRun && jobs.Find(BackupRestores.Name) is { End: null } running)
        {
            return AdminError.Conflict($"not now: a restore runs; see GET /jobs?id={running.Id}");
        }

        var (access, known) = await FindAccessAsync(runner, request, call.Token);
        var order = new RestoreOrder(access, ScopeOf(request), AtOf(request))
        {
            HasFallback = request.Fallback,
            IsDryRun = request.DryRun,
            Known = known,
        };
        try
        {
            var restores = (BackupRestores)services.Restores;
            ImportDefinition import = await new RestoreStart(restores).BeginAsync(order, call.Token);
            call.Note = $"{request.Path ?? "all"} from {import.From}, backup {import.Restore!.Manifest}";
            return await JobHandlers.StartAsync(
                call,
                request.DryRun
                    ? ImportJobs.PlanRestoreDryRun((job, token) => restores.PlanAsync(import, access, job, token))
                    : jobs.Plan(RestoreStart.FirstPosition(isDryRun: false)) with { Kind = ImportJobs.RestoreKind });
        }
        catch (SourceException refusal)
        {
            return AdminError.Invalid(refusal.Message);
        }
    });

    private static bool IsTarget(string from) => from.AsSpan().ContainsAny('/', '\\');

    private static string? FindFault(RestoreBackupRequest request) => request switch
    {
        { All: true, Path: not null } or { All: false, Path: null } => "give either BUCKET[/PREFIX] or --all",
        { Path: "" or ['/', ..] } => "the path begins with a bucket, as in photos/2027/",
        { All: true, To: not null } => "--to takes one bucket or prefix, not --all",
        { To: { } to } when to == ScopeOf(request).Bucket =>
            "--to takes another name; without it, the bucket keeps or regains its policy",
        { All: false, Fallback: true } => "--fallback needs --all",
        { AccessKey: null, SecretKey: not null } or { AccessKey: not null, SecretKey: null } =>
            "give both the access and the secret key",
        { At: not null } when AtOf(request) is null => "--at takes a time such as 2027-01-31T12:00Z",
        { Key: null } when IsTarget(request.From) => "a target needs its key: add --key @FILE",
        _ when !IsTarget(request.From) && (request.Key ?? request.AccessKey ?? request.Authority) is not null =>
            "a backup of this store has its own keys; give others only with a URL or an absolute path",
        _ => null,
    };

    private static DateTimeOffset? AtOf(RestoreBackupRequest request) =>
        request.At is { } text ? BackupChoice.ParseTime(text) : null;

    private static RestoreScope ScopeOf(RestoreBackupRequest request)
    {
        string[] path = request.Path?.Split('/', 2) ?? [];
        return new RestoreScope(Manifest: "", path.FirstOrDefault())
        {
            Prefix = path.ElementAtOrDefault(1) ?? "",
            To = request.To,
            WithKeys = request.WithKeys,
        };
    }

    private static async Task<(BackupAccess Access, IReadOnlyList<KeptRun> Known)> FindAccessAsync(
        BackupRunner runner, RestoreBackupRequest request, CancellationToken token)
    {
        if (IsTarget(request.From))
        {
            var secrets = new BackupSecrets(request.Key!, request.AccessKey, request.SecretKey);
            return (new(BackupCatalog.AddressOf(request.From, request.Authority, secrets), secrets.Key), []);
        }

        BackupState state = await runner.Catalog.FindAsync(request.From, token) ?? throw new AdminException(
            AdminError.NotFound("this store has no backup of that name; give its URL or absolute path, and --key"));
        (TargetAddress address, BackupKey key) = await runner.Catalog.FindAccessAsync(state.Definition!, token);
        return (new(address, key.Identity), state.Kept);
    }
}
