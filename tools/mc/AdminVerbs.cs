using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.S3.Auth;
using Ambry.S3.Client;
using Ambry.S3.Minio;

namespace Ambry.Mc;

/// <summary>Users, their service accounts and policies, through MinIO's admin API.</summary>
internal static class AdminVerbs
{
    private const string KeyFlags = "access-key= secret-key= policy= name= description= expiry=";

    public static readonly Verb[] All =
    [
        new("admin user add", "ALIAS ACCESS_KEY SECRET_KEY", AddUserAsync),
        new("admin user remove,admin user rm", "ALIAS USER", run => ChangeAsync(run, "DELETE remove-user", "Removed")),
        new("admin user enable", "ALIAS USER", run => ChangeAsync(run, "PUT set-user-status", "Enabled")),
        new("admin user disable", "ALIAS USER", run => ChangeAsync(run, "PUT set-user-status", "Disabled")),
        new("admin user list,admin user ls", "ALIAS", ListUsersAsync),
        new("admin user info", "ALIAS USER", ShowUserAsync),
        new("admin user svcacct add,admin accesskey create", "ALIAS [USER]", AddKeyAsync) { Flags = KeyFlags },
        new("admin policy create,admin policy add", "ALIAS NAME FILE", AddPolicyAsync),
        new("admin policy remove,admin policy rm", "ALIAS NAME", RemovePolicyAsync),
        new("admin policy list,admin policy ls", "ALIAS", ListPoliciesAsync),
        new("admin policy info", "ALIAS NAME", ShowPolicyAsync),
        new("admin policy attach,admin policy update", "ALIAS POLICY...", run => AttachAsync(run, "attach"))
        {
            Flags = "user|u= group|g=",
        },
        new("admin policy detach,admin policy unset", "ALIAS POLICY...", run => AttachAsync(run, "detach"))
        {
            Flags = "user|u= group|g=",
        },
        new("admin policy set", "ALIAS POLICIES user=NAME|group=NAME", ReplacePoliciesAsync),
    ];

    /// <summary>MinIO takes the policy null for a document.</summary>
    private static readonly JsonSerializerOptions WithoutNulls =
        new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    private static async Task AddUserAsync(Invocation run)
    {
        byte[] body = Seal(run, new { secretKey = run.Arguments[2], status = "enabled" });
        await SendAsync(run, "PUT add-user", body, ("accessKey", run.Arguments[1]));
        run.Report(
            new { accessKey = run.Arguments[1], secretKey = run.Arguments[2], userStatus = "enabled" },
            $"Added user `{run.Arguments[1]}` successfully.");
    }

    private static async Task ChangeAsync(Invocation run, string route, string done)
    {
        string? status = done == "Removed" ? null : done.ToLowerInvariant();
        await SendAsync(run, route, [], ("accessKey", run.Arguments[1]), ("status", status));
        run.Report(new { accessKey = run.Arguments[1] }, $"{done} user `{run.Arguments[1]}` successfully.");
    }

    private static async Task ListUsersAsync(Invocation run)
    {
        JsonElement users = await OpenAsync(run, await SendAsync(run, "GET list-users", []));
        foreach (JsonProperty user in users.EnumerateObject())
        {
            run.Report(
                OfUser(user.Name, user.Value),
                $"{Text(user.Value, "status"),-10} {user.Name,-21} {Text(user.Value, "policyName")}");
        }
    }

    private static async Task ShowUserAsync(Invocation run)
    {
        var user = JsonElement.Parse(await SendAsync(run, "GET user-info", [], ("accessKey", run.Arguments[1])));
        run.Report(
            OfUser(run.Arguments[1], user),
            $"AccessKey: {run.Arguments[1]}",
            $"Status: {Text(user, "status")}",
            $"PolicyName: {Text(user, "policyName")}");
    }

    private static object OfUser(string accessKey, JsonElement user) => new
    {
        accessKey,
        policyName = Text(user, "policyName") is { Length: > 0 } names ? names : null,
        userStatus = Text(user, "status"),
        memberOf = user.TryGetProperty("memberOf", out JsonElement groups)
            && groups.Deserialize<string[]>() is { Length: > 0 } all ? all.Select(name => new { name }) : null,
    };

    private static object OfPolicy(string policy, JsonElement? shown = null) => new
    {
        policy,
        policyInfo = shown ?? JsonElement.Parse("""{"PolicyName":"","Policy":null}"""),
        isGroup = false,
    };

    private static async Task AddKeyAsync(Invocation run)
    {
        var wanted = new
        {
            targetUser = run.Arguments.ElementAtOrDefault(1),
            accessKey = run.Value("access-key"),
            secretKey = run.Value("secret-key"),
            name = run.Value("name"),
            description = run.Value("description"),
            policy = run.Value("policy") is { } file
                ? JsonElement.Parse(await File.ReadAllTextAsync(file))
                : (JsonElement?)null,
            expiration = run.Value("expiry") is { } text ? ParseTime(text) : (DateTimeOffset?)null,
        };
        JsonElement keys = (await OpenAsync(run, await SendAsync(run, "PUT add-service-account", Seal(run, wanted))))
            .GetProperty("credentials");
        (string accessKey, string secretKey) = (Text(keys, "accessKey"), Text(keys, "secretKey"));
        run.Report(
            new { accessKey, secretKey, accountStatus = "enabled", expiration = Text(keys, "expiration") },
            $"Access Key: {accessKey}",
            $"Secret Key: {secretKey}");
    }

    private static DateTimeOffset ParseTime(string text) =>
        text is [_, _, _, _, '-', ..]
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : throw new CommandException("The expiry must be like 2030-01-31 or 2030-01-31T12:00:00Z.");

    private static async Task AddPolicyAsync(Invocation run)
    {
        byte[] policy = Encoding.UTF8.GetBytes(await File.ReadAllTextAsync(run.Arguments[2]));
        await SendAsync(run, "PUT add-canned-policy", policy, ("name", run.Arguments[1]));
        run.Report(OfPolicy(run.Arguments[1]), $"Created policy `{run.Arguments[1]}` successfully.");
    }

    private static async Task RemovePolicyAsync(Invocation run)
    {
        await SendAsync(run, "DELETE remove-canned-policy", [], ("name", run.Arguments[1]));
        run.Report(OfPolicy(run.Arguments[1]), $"Removed policy `{run.Arguments[1]}` successfully.");
    }

    private static async Task ListPoliciesAsync(Invocation run)
    {
        var policies = JsonElement.Parse(await SendAsync(run, "GET list-canned-policies", []));
        foreach (JsonProperty policy in policies.EnumerateObject())
        {
            run.Report(OfPolicy(policy.Name), policy.Name);
        }
    }

    private static async Task ShowPolicyAsync(Invocation run)
    {
        var shown = JsonElement.Parse(
            await SendAsync(run, "GET info-canned-policy", [], ("name", run.Arguments[1]), ("v", "2")));
        run.Report(OfPolicy(run.Arguments[1], shown), JsonSerializer.Serialize(shown));
    }

    /// <summary>A script that runs at every start repeats the change, so that is no error.</summary>
    private static async Task AttachAsync(Invocation run, string verb)
    {
        (string? user, string? group) =
            (run.Value("user") ?? Named(run, "user="), run.Value("group") ?? Named(run, "group="));
        string[] policies =
            [.. run.Arguments.Skip(1).Except([$"user={user}", $"group={group}"]).SelectMany(list => list.Split(','))];
        object fields = verb == "attach"
            ? new { policiesAttached = policies, user, group }
            : new { policiesDetached = policies, user, group };
        try
        {
            await SendAsync(run, $"POST idp/builtin/policy/{verb}", Seal(run, new { policies, user, group }));
            run.Report(fields, $"Policies {verb}ed for `{user ?? group}`: {string.Join(' ', policies)}");
        }
        catch (S3ClientException refusal) when (refusal.Code == "XMinioAdminPolicyChangeAlreadyApplied")
        {
            run.Report(fields, $"The policies of `{user ?? group}` need no change.");
        }
    }

    private static async Task ReplacePoliciesAsync(Invocation run)
    {
        string? group = Named(run, "group=");
        string name = group ?? Named(run, "user=") ?? throw new CommandException("Name user=NAME or group=NAME.");
        await SendAsync(
            run,
            "PUT set-user-or-group-policy",
            [],
            ("policyName", run.Arguments[1]),
            ("userOrGroup", name),
            ("isGroup", group is null ? "false" : "true"));
        run.Report(OfPolicy(run.Arguments[1]), $"Policy `{run.Arguments[1]}` is set on `{name}`");
    }

    /// <summary>The older verbs name a user or a group in their last argument.</summary>
    private static string? Named(Invocation run, string prefix) =>
        run.Arguments[^1].StartsWith(prefix, StringComparison.Ordinal) ? run.Arguments[^1][prefix.Length..] : null;

    private static string Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement value) ? value.ToString() : "";

    public static Task<byte[]> SendAsync(Invocation run, string route, byte[] body, params (string, string?)[] query) =>
        run.Server(run.Arguments[0]).S3.SendAsync(RequestOf(route, body, query), default);

    public static ClientRequest RequestOf(string route, byte[] body, params (string, string?)[] query)
    {
        string[] parts = route.Split(' ');
        return new ClientRequest(new HttpMethod(parts[0]), $"minio/admin/v3/{parts[1]}")
        {
            Query = query,
            Headers = body.Length == 0 ? [] : [("content-type", "application/octet-stream")],
            Body = body,
            Region = "",
        };
    }

    public static S3Credential CredentialOf(Invocation run) => run.Server(run.Arguments[0]).S3.Keys is { } keys
        ? new S3Credential(keys.AccessKey, Encoding.UTF8.GetBytes(keys.SecretKey), "", "")
        : throw new CommandException($"The alias '{run.Arguments[0]}' has no keys. Give them with 'mc alias set'.");

    private static byte[] Seal(Invocation run, object value) =>
        MinioPayload.Seal(CredentialOf(run), JsonSerializer.SerializeToUtf8Bytes(value, WithoutNulls));

    private static async Task<JsonElement> OpenAsync(Invocation run, byte[] box) =>
        JsonElement.Parse(await UnsealAsync(run, box));

    public static async Task<byte[]> UnsealAsync(Invocation run, byte[] box) =>
        await MinioPayload.TryOpenAsync(CredentialOf(run), box)
        ?? throw new CommandException("The response is not encrypted with the alias's secret key.");
}
