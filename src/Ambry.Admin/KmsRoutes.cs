using System.Text.Json;
using Ambry.Admin.Jobs;
using Ambry.ClusterMap;
using Ambry.Gateway.Encryption;
using Ambry.Identity.Kms;
using Ambry.Node.Credentials;
using Ambry.S3.Errors;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>The routes of master keys under /kms; docs/encryption.md lists them.</summary>
internal static class KmsRoutes
{
    private const int ExportBytesMax = 64 * 1024 * 1024;
    private const string NoGateway = "master keys are managed by a process that serves S3: ask a ready gateway";

    /// <param name="kms">Returns null until the S3 gateway is open, or if there is none.</param>
    public static IEnumerable<AdminRoute> Create(Func<NodeKms?> kms, Func<AdminJobs?> jobs)
    {
        yield return new AdminRoute("GET", "/kms/keys", On(ListAsync));
        yield return new AdminRoute("GET", "/kms/export", On(ExportAsync));
        yield return new AdminRoute("POST", "/kms/import", On(ImportAsync)) { BodyBytesMax = ExportBytesMax };
        yield return Change("create", "created", (keys, call) =>
            keys.CreateAsync(NameOf(call), call.Context.Request.Query["vaultKey"], call.Token));
        yield return Change("rotate", "rotated", (keys, call) => keys.RotateAsync(NameOf(call), call.Token));
        yield return Change("enable", "enabled", (keys, call) => keys.EnableAsync(NameOf(call), true, call.Token));
        yield return Change("disable", "disabled", (keys, call) => keys.EnableAsync(NameOf(call), false, call.Token));
        yield return Change(
            "cancel-deletion", "stays, disabled", (keys, call) => keys.CancelDeletionAsync(NameOf(call), call.Token));
        yield return JobRoutes.Starting("/kms/keys/{}/schedule-deletion", jobs, call =>
            kms() is not { } open ? (null, NoGateway)
            : call.TryNumber("days", 30, out long days) ? (ScheduleDeletion(open, NameOf(call), days), "")
            : (null, "days must be a number"));

        Func<AdminCall, Task> On(Func<AdminCall, NodeKms, Task> answer) =>
            call => kms() is { } open ? AnswerAsync(call, open, answer) : call.NotFoundAsync(NoGateway);

        AdminRoute Change(string verb, string done, Func<KeyAdministration, AdminCall, ValueTask> change) =>
            new("POST", $"/kms/keys/{{}}/{verb}", On(async (call, open) =>
            {
                await change(open.Administration, call);
                open.Service.Invalidate();
                await call.LineAsync(StatusCodes.Status200OK, $"{NameOf(call)} {done}");
            }));
    }

    /// <summary>The server leaves the slash of an alias or ARN escaped.</summary>
    private static string NameOf(AdminCall call) =>
        KeyNames.Parse(Uri.UnescapeDataString(call.Names[0])) ?? call.Names[0];

    private static async Task AnswerAsync(AdminCall call, NodeKms kms, Func<AdminCall, NodeKms, Task> answer)
    {
        try
        {
            await answer(call, kms);
        }
        catch (Exception fault) when (fault is KmsRefusedException or S3Exception or IOException)
        {
            await call.LineAsync(
                fault is IOException ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status409Conflict,
                fault.Message);
        }
    }

    private static JobPlan ScheduleDeletion(NodeKms kms, string name, long days) =>
        new("schedule-deletion", DeletionWork(kms, name, days)) { Claim = $"schedule-deletion {name}" };

    private static JobWork DeletionWork(NodeKms kms, string name, long days) => async (_, token) =>
    {
        try
        {
            DateTimeOffset at = await kms.Administration.ScheduleDeletionAsync(name, days, token);
            kms.Service.Invalidate();
            return new JobResult(IsClean: true, $"{name} is disabled, and will be deleted after {at:u}");
        }
        catch (KmsRefusedException refusal)
        {
            return new JobResult(IsClean: false, refusal.Message);
        }
    };

    private static async Task ListAsync(AdminCall call, NodeKms kms)
    {
        var keys = (await kms.Store.ListAsync(call.Token)).Select(key => new
        {
            key.Name,
            State = key.DeleteAt is not null ? "pendingDeletion" : key.IsEnabled ? "enabled" : "disabled",
            key.CreatedAt,
            key.DeleteAt,
            key.VaultKey,
            Versions = key.Versions.Count,
            MissingRingKeys = key.MissingFrom(kms.Store.Ring),
        });
        await AnswerKeysAsync(call, keys);
    }

    private static async Task ExportAsync(AdminCall call, NodeKms kms) =>
        await AnswerKeysAsync(call, await kms.Store.ListAsync(call.Token));

    private static Task AnswerKeysAsync<T>(AdminCall call, T keys) => call.JsonAsync(StatusCodes.Status200OK, json =>
    {
        json.WritePropertyName("keys");
        JsonSerializer.Serialize(json, keys, KmsKey.Json);
    });

    private static async Task ImportAsync(AdminCall call, NodeKms kms)
    {
        try
        {
            string text = TextFile.Decode(await call.TryReadBodyAsync() ?? []);
            Export export = JsonSerializer.Deserialize<Export>(text, KmsKey.Json) ?? throw new JsonException();
            await kms.Administration.ImportAsync(export.Keys, call.Token);
            await call.LineAsync(StatusCodes.Status200OK, $"keys imported: {export.Keys.Count}");
        }
        catch (JsonException)
        {
            await call.BadRequestAsync("this is not the output of 'ambryctl kms export'");
        }
    }

    private sealed record Export(IReadOnlyList<KmsKey> Keys);
}
