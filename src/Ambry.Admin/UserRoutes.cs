using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>
/// GET /users lists the non-root owners with their access keys and buckets. POST /users creates one with an access key,
/// whose secret is returned only once. DELETE /users/{id}?bucketsTo={id} removes one.
/// </summary>
internal static class UserRoutes
{
    /// <param name="metadataStore">Returns null until the store is available, or if there is none.</param>
    /// <param name="seal">Called only once the metadata store is available.</param>
    public static IEnumerable<AdminRoute> Create(
        Func<ShardedMetadataStore?> metadataStore, Func<SecretSeal> seal, TimeProvider time)
    {
        yield return new AdminRoute("GET", "/users", On(ListAsync));
        yield return new AdminRoute("POST", "/users", On(AddAsync)) { BodyBytesMax = TextFields.BodyBytesMax };
        yield return new AdminRoute("DELETE", "/users/{}", On(RemoveAsync));

        Func<AdminCall, Task> On(Func<AdminCall, UserService, Task> answer) => CredentialRoutes.WithMetadata(
            metadataStore, (call, open) => answer(call, new UserService(open.Settings, open, seal(), time)));
    }

    private static async Task ListAsync(AdminCall call, UserService service)
    {
        IReadOnlyList<UserHoldings> users = await service.ListAsync(call.Token);
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            json.WriteStartArray("users");
            foreach (UserHoldings user in users)
            {
                json.WriteStartObject();
                Write(json, user.User);
                json.WriteString("createdAt", user.User.CreatedAt);
                Write(json, "accessKeys", user.AccessKeys);
                Write(json, "buckets", user.Buckets);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }

    private static async Task AddAsync(AdminCall call, UserService service)
    {
        if (await TextFields.ReadAsync(call, "id", "name", "email", "accountId", "accessKey", "secretKey")
            is not { } fields)
        {
            return;
        }

        var user = new NewUser(fields["id"], fields["accountId"], fields["name"] ?? "", fields["email"] ?? "");
        var key = new NewCredential(fields["accessKey"], fields["secretKey"]);
        if ((user.Fault ?? key.Fault) is { } fault)
        {
            await call.BadRequestAsync(fault);
            return;
        }

        (UserRecord? made, CredentialRecord? credential, ServiceResult answer) =
            await service.AddAsync(user, key, call.Token);
        if (made is null || credential is null)
        {
            await CredentialRoutes.RefuseAsync(call, answer);
            return;
        }

        call.Note = $"user {made.Id} with access key {credential.AccessKey}";
        await call.JsonAsync(StatusCodes.Status200OK, json =>
        {
            Write(json, made);
            json.WriteString("accessKey", credential.AccessKey);
            json.WriteString("secretKey", credential.SecretKey);
        });
    }

    private static async Task RemoveAsync(AdminCall call, UserService service)
    {
        string heir = call.Context.Request.Query["bucketsTo"].ToString();
        ServiceResult answer = await service.RemoveAsync(call.Names[0], heir.Length == 0 ? null : heir, call.Token);
        await (answer.Fault is null
            ? call.LineAsync(StatusCodes.Status200OK, $"{call.Names[0]} removed")
            : CredentialRoutes.RefuseAsync(call, answer));
    }

    private static void Write(Utf8JsonWriter json, UserRecord user)
    {
        json.WriteString("id", user.Id);
        json.WriteString("name", user.Name);
        json.WriteString("email", user.Email);
        json.WriteString("accountId", user.AccountId);
    }

    private static void Write(Utf8JsonWriter json, string name, IReadOnlyList<string> texts)
    {
        json.WriteStartArray(name);
        foreach (string text in texts)
        {
            json.WriteStringValue(text);
        }

        json.WriteEndArray();
    }
}
