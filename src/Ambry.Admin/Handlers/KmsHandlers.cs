using System.Text;
using System.Text.Json;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.ClusterMap;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Node.Credentials;
using Ambry.S3.Errors;

namespace Ambry.Admin.Handlers;

internal static class KmsHandlers
{
    private const string NoGateway = "master keys are managed by a process that serves S3: ask a ready gateway";

    public static readonly AdminHandler List = AdminHandler.Of(KmsApi.List, async (call, _) =>
    {
        KmsKeyStore store = KmsOf(call).Store;
        return new MasterKeyList([.. (await store.ListAsync(call.Token)).Select(key => new ListedMasterKey(
            key.Name,
            key.DeleteAt is not null ? "pendingDeletion" : key.IsEnabled ? "enabled" : "disabled",
            key.CreatedAt,
            key.DeleteAt,
            key.VaultKey,
            key.Versions.Count,
            key.MissingFrom(store.Ring)))]);
    });

    public static readonly AdminHandler Create = AdminHandler.Of(KmsApi.Create, (call, request) => ChangeAsync(
        call,
        $"{NameOf(request.Name)} created",
        keys => keys.CreateAsync(NameOf(request.Name), request.VaultKey, call.Token)));

    public static readonly AdminHandler Rotate =
        Change(KmsApi.Rotate, "rotated", (keys, name, token) => keys.RotateAsync(name, token));

    public static readonly AdminHandler Enable =
        Change(KmsApi.Enable, "enabled", (keys, name, token) => keys.EnableAsync(name, true, token));

    public static readonly AdminHandler Disable =
        Change(KmsApi.Disable, "disabled", (keys, name, token) => keys.EnableAsync(name, false, token));

    public static readonly AdminHandler ScheduleDeletion = JobHandlers.Starting(
        KmsApi.ScheduleDeletion, (call, request) => PlanDeletion(call, NameOf(request.Name), request.Days));

    public static readonly AdminHandler CancelDeletion =
        Change(KmsApi.CancelDeletion, "stays, disabled", (keys, name, token) => keys.CancelDeletionAsync(name, token));

    public static readonly AdminHandler Export = AdminHandler.Of(KmsApi.Export, async (call, _) =>
    {
        var export = new ExportFile(await KmsOf(call).Store.ListAsync(call.Token));
        return Download.Of(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(export, Indented) + "\n"));
    });

    public static readonly AdminHandler Import = AdminHandler.Of(KmsApi.Import, async (call, request) =>
    {
        try
        {
            ExportFile file = JsonSerializer.Deserialize<ExportFile>(TextFile.Decode(request.Export), KmsKey.Json)
                ?? throw new JsonException();
            return await ChangeAsync(
                call, $"keys imported: {file.Keys.Count}", keys => keys.ImportAsync(file.Keys, call.Token));
        }
        catch (JsonException)
        {
            return KmsApi.Import.Malformed;
        }
    });

    private static readonly JsonSerializerOptions Indented = new(KmsKey.Json) { WriteIndented = true };

    private static NodeKms KmsOf(AdminContext call) => call.Process.OfGateway(node => node.Kms, NoGateway);

    /// <summary>The server leaves the slash of an alias or ARN escaped.</summary>
    private static string NameOf(string given) => KeyNames.Parse(Uri.UnescapeDataString(given)) ?? given;

    private static AdminHandler Change(
        AdminOperation<MasterKeyRequest, TextLine> operation,
        string done,
        Func<KeyAdministration, string, CancellationToken, ValueTask> change) => AdminHandler.Of(
        operation,
        (call, request) => ChangeAsync(
            call, $"{NameOf(request.Name)} {done}", keys => change(keys, NameOf(request.Name), call.Token)));

    private static async Task<AdminResult<TextLine>> ChangeAsync(
        AdminContext call, string done, Func<KeyAdministration, ValueTask> change)
    {
        NodeKms kms = KmsOf(call);
        try
        {
            await change(kms.Administration);
            kms.Service.Invalidate();
            return new TextLine(done);
        }
        catch (Exception fault) when (fault is KmsRefusedException or S3Exception)
        {
            return AdminError.Conflict(fault.Message);
        }
    }

    private static JobPlan PlanDeletion(AdminContext call, string name, long days)
    {
        NodeKms kms = KmsOf(call);
        return new JobPlan("schedule-deletion", ScheduleAsync) { Claim = $"schedule-deletion {name}" };

        async Task<JobResult> ScheduleAsync(AdminJob job, CancellationToken token)
        {
            try
            {
                var backups = await Status.FullBackupRules.ListAsync(call.Process, token) ?? [];
                DateTimeOffset at = await kms.Administration.ScheduleDeletionAsync(name, days, token);
                kms.Service.Invalidate();
                string names = Status.Findings.Name("backup", backups.Select(one => one.Name));
                string kept = backups is [] ? "" : $"; the runs of the {names} keep the key until they are deleted";
                return new JobResult(IsClean: true, $"{name} is disabled, and will be deleted after {at:u}{kept}");
            }
            catch (KmsRefusedException refusal)
            {
                return new JobResult(IsClean: false, refusal.Message);
            }
        }
    }

    private sealed record ExportFile(IReadOnlyList<KmsKey> Keys);
}
