using System.Text;
using System.Text.Json;
using Ambry.Access;
using Ambry.Admin.Minio;
using Ambry.Admin.Minio.Import;
using Ambry.Feed;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Import;
using Ambry.Integration.Tests.Host;
using Ambry.Integration.Tests.Iam;
using Ambry.Protocol;
using Ambry.S3.Auth;
using Ambry.S3.Minio;
using Ambry.Testing.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>The bodies of MinIO's admin calls through their handlers, and its export through a whole import.</summary>
internal static class MinioSamples
{
    private const string Policy = """
        {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject"],
        "Resource":["arn:aws:s3:::media/${aws:username}/*"],"Condition":{"IpAddress":{"aws:SourceIp":["10.0.0.0/8"]}}}]}
        """;

    private const string Creation = $$"""
        {"targetUser":"alice","accessKey":"app","secretKey":"secret-key","policy":{{Policy}},"name":"n",
        "description":"d","expiration":"2090-01-02T03:04:05Z"}
        """;

    private const string Update = $$"""
        {"newSecretKey":"secret-key","newStatus":"off","newPolicy":{{Policy}},"newName":"n","newDescription":"d",
        "newExpiration":"2090-01-02T03:04:05Z"}
        """;

    private const string Service = $$$"""
        {"app":{"parent":"alice","secretKey":"secret-key","claims":{"parent":"alice"},"sessionPolicy":{{{Policy}}},
        "status":"on","name":"n","description":"d","expiration":"1970-01-01T00:00:00Z"}}
        """;

    /// <summary>With a fixed salt, so that every run has the same cases.</summary>
    private const string Envelope = "0101010101010101010101010101010101010101010101010101010101010101"
        + "02020202020202020282bbb2d16810acdb4b89c1beb6fc7e20df22";

    private static readonly S3Credential Root = new(IamGateway.RootKey, "secret"u8, IamGateway.Root, "root");

    private static readonly Dictionary<string, string> Tables = new()
    {
        ["policies"] = $$"""{"own":{{Policy}}}""",
        ["users"] = """{"alice":{"secretKey":"secret-key","status":"enabled"}}""",
        ["groups"] = """{"team":{"status":"enabled","members":["alice"]}}""",
        ["svcaccts"] = Service,
        ["user_mappings"] = """{"alice":{"policy":"own,readonly"}}""",
        ["group_mappings"] = """{"team":{"policy":"own"}}""",
    };

    public static MutationTarget Create(InMemoryMetadataStore store) => new(
        fault => fault is QueryException,
        [
            Sealed("add-user", """{"secretKey":"secret-key","status":"enabled"}""", "bob"),
            Sealed("add-service-account", Creation),
            Sealed("update-service-account", Update, "old"),
            Sealed("idp/builtin/policy/attach", """{"policies":["readonly"],"user":"alice","group":""}"""),
            Plain("add-canned-policy", Policy),
            Plain("update-group-members", """{"group":"team","members":["alice"],"isRemove":false}"""),
            new("quota", """{"size":1024,"quota":0,"rate":0,"quotatype":"hard"}""", ReadQuotaAsync) { Weight = 1 },
            new("envelope", Convert.FromHexString(Envelope), OpenAsync) { Weight = 2, FixedBytes = 80 << 20 },
            new("config", "notify_webhook:a endpoint=\"http://a.test\" comment=b c enable=on\n# d", ReadConfigAsync),
            new("export", Export("", []), archive => ImportAsync(store, archive)),
            .. Tables.Select(
                table => new Sample(table.Key, table.Value, json => ImportAsync(store, Export(table.Key, json)))),
        ]);

    private static Sample Plain(string route, string body) => new(route, body, json => CallAsync(route, "", json));

    private static Sample Sealed(string route, string body, string accessKey = "") =>
        new(route, body, json => CallAsync(route, accessKey, MinioPayload.Seal(Root, json))) { Weight = 2 };

    private static async Task<bool> OpenAsync(byte[] box)
    {
        Assert.Null(MinioPayload.TryOpenInspection(box));
        bool opens = await MinioPayload.TryOpenAsync(Root, box) is not null;
        Assert.Equal(Convert.ToHexStringLower(box) == Envelope, opens);
        return opens;
    }

    private static Task<bool> ReadQuotaAsync(byte[] json) =>
        Task.FromResult(Begin(MinioServer.Operations[^1], null!, "", json).Read<MinioQuota>().IsHard);

    private static Task<bool> ReadConfigAsync(byte[] text) => Task.FromResult(
        ConfigLine.ParseAll(Encoding.UTF8.GetString(text), FeedOptions.BuiltInTypes)
            .Sum(line => line.ReadValues().Count) > 0);

    private static async Task<bool> CallAsync(string route, string accessKey, byte[] body)
    {
        IamGateway gateway = await new IamGateway(new MemorySettings()).FollowAsync();
        await gateway.ChangeAsync(edit => edit.Put(IamGateway.NewUser("alice")));
        await gateway.Services.Credentials.CreateAsync(
            new NewCredential("old", "secret-key") { Service = new("", null, null) }, default);
        MinioOperation operation = MinioUsers.Operations.Concat(MinioServiceAccounts.Operations)
            .Concat(MinioAttachments.Operations).Concat(MinioPolicies.Operations).Concat(MinioGroups.Operations)
            .Single(one => one.Route.Split(' ')[1] == route);
        JsonSerializer.Serialize(await operation.Run(Begin(operation, gateway.Services, accessKey, body)));
        return true;
    }

    private static MinioCall Begin(MinioOperation operation, IamServices iam, string accessKey, byte[] body)
    {
        var http = new DefaultHttpContext { Request = { QueryString = new($"?name=own&accessKey={accessKey}") } };
        return new(operation, http, Root, body)
        {
            Iam = iam,
            Process = null!,
            Dispatcher = null!,
            Gateway = null!,
            Bucket = "",
            RootUser = Root.AccessKey,
            Keys = ConditionValues.Empty,
        };
    }

    private static byte[] Export(string changed, byte[] json) => FixedSource.Zip(Tables.Select(
        table => ($"iam-assets/{table.Key}.json", table.Key == changed ? json : Encoding.UTF8.GetBytes(table.Value))));

    private static async Task<bool> ImportAsync(InMemoryMetadataStore store, byte[] archive)
    {
        using var http = new HttpClient(new FixedSource(archive));
        IamGateway gateway = await new IamGateway(new MemorySettings()).FollowAsync();
        var report = new Report();
        return await new MinioAccountImport(gateway.Services, store)
            .ImportUsersAsync(FixedSource.ClientOf(http), report, isDryRun: false, default) && !report.HasFailed;
    }

    private sealed class Report : IImportReport
    {
        public bool HasFailed { get; private set; }

        public void Note(PlainText line)
        {
        }

        public void Fail(PlainText line) => HasFailed = true;
    }
}
