using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /credentials lists the access keys except the root key. POST /credentials creates a key and returns its secret,
/// only once. POST /credentials/{key}/enable, …/disable and DELETE /credentials/{key} change a key. POST
/// /credentials/seal seals all secrets with the first key of this process's key ring.
/// </summary>
internal static class CredentialRoutes
{
    /// <param name="settings">Returns null until the metadata store is available, or if there is none.</param>
    /// <param name="seal">Called only once the metadata store is available.</param>
    /// <param name="iam">Returns null in a process that serves no S3 clients.</param>
    public static IEnumerable<AdminRoute> Create(
        Func<ISystemSettings?> settings, Func<SecretSeal> seal, Func<IamServices?> iam, TimeProvider time)
    {
        yield return new AdminRoute("GET", "/credentials", WithMetadata(
            settings, (call, open) => ListAsync(call, new CredentialService(open, seal(), time), open, iam())));
        yield return new AdminRoute("POST", "/credentials", On((call, service) => CreateAsync(call, service, iam())))
        {
            BodyBytesMax = TextFields.BodyBytesMax,
        };
        yield return new AdminRoute("POST", "/credentials/seal", WithMetadata(
            settings, (call, open) => SealAsync(call, new SecretSealing(open, seal()))));
        yield return new AdminRoute("DELETE", "/credentials/{}", On(async (call, service) => await AnswerAsync(
            call, await service.DeleteAsync(call.Names[0], call.Token), "deleted")));
        yield return new AdminRoute("POST", "/credentials/{}/enable", On(async (call, service) => await AnswerAsync(
            call, await service.EnableAsync(call.Names[0], isEnabled: true, call.Token), "enabled")));
        yield return new AdminRoute("POST", "/credentials/{}/disable", On(async (call, service) => await AnswerAsync(
            call, await service.EnableAsync(call.Names[0], isEnabled: false, call.Token), "disabled")));

        Func<AdminCall, Task> On(Func<AdminCall, CredentialService, Task> answer) =>
            WithMetadata(settings, (call, open) => answer(call, new CredentialService(open, seal(), time)));
    }

    /// <summary>Runs a handler with the metadata store, or reports that the store is absent or unavailable.</summary>
    public static Func<AdminCall, Task> WithMetadata<T>(Func<T?> metadataStore, Func<AdminCall, T, Task> answer)
        where T : class => async call =>
    {
        if (metadataStore() is not { } open)
        {
            await call.NotFoundAsync(
                "no metadata store here: it is starting, or this process neither has nor asks one");
            return;
        }

        try
        {
            await answer(call, open);
        }
        catch (IOException fault)
        {
            await call.LineAsync(StatusCodes.Status503ServiceUnavailable, fault.Message);
        }
    };

    /// <summary>Responds with the reason why a change failed.</summary>
    public static Task RefuseAsync(AdminCall call, ServiceResult answer) => call.LineAsync(
        answer.IsTemporary ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status409Conflict, answer.Fault!);

    private static async Task ListAsync(
        AdminCall call, CredentialService service, ISystemSettings settings, IamServices? iam)
    {
        IReadOnlyList<CredentialRecord> records = await service.ListAsync(call.Token);
        var pending = records.ToDictionary(key => key.AccessKey, key => iam?.Keys.Uses.FindPending(key.AccessKey));
        Dictionary<string, KeyUse> stored = await KeyUseLog.ListStoredAsync(settings, call.Token);
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteStartArray("credentials");
            foreach (CredentialRecord record in records)
            {
                json.WriteStartObject();
                json.WriteString("accessKey", record.AccessKey);
                json.WriteString("user", record.UserId ?? UserService.RootName);
                if (record.IamUserId is { } id)
                {
                    IamAccount? account = iam?.Keys.Iam.FindAccount(record.UserId ?? iam.Keys.Iam.Root.Id);
                    json.WriteString("iamUser", account?.FindById<IamUser>(id)?.Name ?? id);
                }

                json.WriteBoolean("isEnabled", record.IsEnabled);
                json.WriteString("createdAt", record.CreatedAt);
                json.WriteString("note", record.Note);
                string key = record.AccessKey;
                if (KeyUse.LatestOf(record, stored.GetValueOrDefault(key), pending[key]) is { } use)
                {
                    json.WriteString("lastUsedAt", use.At);
                    json.WriteString("lastUsedService", use.Service);
                }

                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }

    private static async Task CreateAsync(AdminCall call, CredentialService service, IamServices? iam)
    {
        if (await TextFields.ReadAsync(call, "note", "user", "accessKey", "secretKey") is not { } fields)
        {
            return;
        }

        var wanted = new NewCredential(fields["accessKey"], fields["secretKey"])
        {
            UserId = fields["user"] is UserService.RootName ? null : fields["user"],
            Note = fields["note"] ?? "",
        };
        if (wanted.Fault is { } fault)
        {
            await call.BadRequestAsync(fault);
            return;
        }

        (CredentialRecord? record, ServiceResult answer) = fields["user"]?.Split('/', 2) switch
        {
            [_, _] when iam is null => (null, new ServiceResult(AccessFileRoutes.NoGateway)),
            [var account, var user] => await new UserKeys(iam!).CreateNamedAsync(account, user, wanted, call.Token),
            _ => await service.CreateAsync(wanted, call.Token),
        };
        if (record is null)
        {
            await RefuseAsync(call, answer);
            return;
        }

        call.Note = $"access key {record.AccessKey} of {fields["user"] ?? UserService.RootName}";
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteString("accessKey", record.AccessKey);
            json.WriteString("secretKey", record.SecretKey);
        });
    }

    private static async Task SealAsync(AdminCall call, SecretSealing sealing)
    {
        SealReport report = await sealing.RunAsync(call.Token);
        if (report.Fault is { } fault)
        {
            await call.LineAsync(StatusCodes.Status409Conflict, fault);
            return;
        }

        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteString("keyId", report.KeyId);
            json.WriteNumber("sealed", report.Sealed);
            json.WriteStartArray("unreadable");
            foreach (string accessKey in report.Unreadable)
            {
                json.WriteStringValue(accessKey);
            }

            json.WriteEndArray();
        });
    }

    private static Task AnswerAsync(AdminCall call, MetadataError error, string done) => error switch
    {
        MetadataError.None => call.LineAsync(StatusCodes.Status200OK, $"{call.Names[0]} {done}"),
        MetadataError.NoSuchKey => call.NotFoundAsync("there is no such access key"),
        _ => RefuseAsync(call, ServiceResult.Of(error)),
    };
}
