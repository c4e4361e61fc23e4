using System.Net;
using System.Text.Json;
using Ambry.Access;
using Ambry.Admin.Minio.Import;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Integration.Tests.Host;
using Ambry.Integration.Tests.Iam;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.S3.Client;
using Ambry.Testing.Metadata;

namespace Ambry.Integration.Tests.Minio;

/// <summary>The source's responses have the layout of MinIO of January 2025.</summary>
public sealed class MinioAccountImportTests : IAsyncLifetime
{
    private const string Unknown = ""","Condition":{"StringEquals":{"aws:groups":["a"]}}""";

    private readonly InMemoryMetadataStore _store = InMemoryMetadataStore.Create(new MetadataOptions());
    private readonly SecretSeal _seal = new(KeyRing.Parse(KeyRing.NewKey()), isAlone: true);
    private readonly StubMinio _minio = new();
    private ObservedSettings _settings = new(new MemorySettings());
    private ExternalProvider[] _providers = [];

    public Task InitializeAsync()
    {
        _minio.Put("policies", "readwrite", Statement("Allow", "s3:*"));
        _minio.Put("policies", "keep", Statement("Deny", "s3:DeleteObject,s3:DeleteBucket"));
        AddUser("alice", "readwrite");
        AddGroup("team", "keep", "alice");
        AddService("reader", "alice", Statement("Allow", "s3:GetObject,s3:ListBucket"));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _store.DisposeAsync();

    [Fact]
    public async Task Keys_keep_their_secrets_and_rights()
    {
        AddUser("gone", "readwrite", "disabled");
        AddService("paused", "alice", status: "off");
        AddService("ofroot", "oldroot", expiry: "2090-01-28T00:00:00Z");
        AddService("blank", "alice", """{"Version":"","Statement":null}""");
        AddService("empty", "alice", """{"Version":"2012-10-17","Statement":[]}""");

        Lines lines = await ImportAsync();

        lines.Failures.ShouldBeEmpty();
        lines.Notes[0].ShouldStartWith("MinIO has 2 users, 1 group, 5 service accounts and 1 policy");
        lines.Notes[1].ShouldContain("root keys");
        (await RightsAsync("alice", "reader", "blank", "empty", "ofroot", "paused", "gone"))
            .ShouldBe("Get Put|Get|Get Put||Get Put Delete|off|off");
        CredentialRecord key = (await FollowAsync()).Cache.FindRecord("ofroot")!;
        key.SecretKey.ShouldBeEmpty();
        _seal.TryOpen(key).ShouldBe("hidden-ofroot");
        key.Note.ShouldBe("text");
        key.Service.ShouldBe(new ServiceAccount("app", null, new DateTimeOffset(2090, 1, 28, 0, 0, 0, TimeSpan.Zero)));
    }

    [Fact]
    public async Task A_repetition_writes_nothing_although_minio_reorders_its_lists()
    {
        await ImportAsync();
        _minio.Put("policies", "keep", Statement("Deny", "s3:DeleteBucket,s3:DeleteObject"));
        AddService("reader", "alice", Statement("Allow", "s3:ListBucket,s3:GetObject"));
        _settings.Write = (name, _) => throw new InvalidOperationException(name);

        (await ImportAsync()).Failures.ShouldBeEmpty();
    }

    [Fact]
    public async Task One_run_and_its_dry_run_report_every_fault_and_the_rest_arrives()
    {
        AddUser("Bob", "readwrite");
        AddUser("bob", "readwrite");
        AddUser("two words", "readwrite");
        AddUser(IamGateway.RootKey, "readwrite");
        AddService("ofbob", "bob");
        AddService("orphan", "deleted");
        AddService("ofldap", "alice", claim: "ldapUser");
        AddService("strange", "alice", Statement("Allow", "s3:*", Unknown));
        _minio.Put("stsuser_mappings", "uid=ann", """{"policy":"readwrite"}""");

        Lines planned = await ImportAsync(isDryRun: true);
        (await _settings.ListAsync("", default)).ShouldBeEmpty();
        Lines lines = await ImportAsync();

        lines.Notes.ShouldBe(planned.Notes);
        lines.Failures.ShouldBe(planned.Failures);
        lines.Failed.ShouldBe("ROOTKEY|bob|two words|ofbob|ofldap|orphan|strange|uid=ann");
        (await RightsAsync("alice", "Bob", "bob", "ofbob", "ofldap", "orphan", "strange"))
            .ShouldBe("Get Put|Get Put Delete|off|off|off|off|off");
    }

    [Fact]
    public async Task A_user_that_would_gain_rights_arrives_disabled()
    {
        _minio.Put("policies", "fence", Statement("Deny", "s3:PutObject", Unknown));
        _minio.Put("policies", "extra", Statement("Allow", "s3:PutObject", Unknown));
        AddUser("direct", "readwrite,fence");
        AddUser("member", "readwrite");
        AddUser("misnamed", "readwrite");
        AddUser("narrowed", "readwrite,extra");
        AddUser("suspended", "readwrite");
        AddGroup("fenced", "fence", "member");
        AddGroup("two words", "keep", "misnamed");
        AddGroup("resting", "keep", "suspended", "disabled");
        AddService("ofdirect", "direct");

        Lines lines = await ImportAsync();

        lines.Failed.ShouldBe("extra|fence|fenced|two words|direct|member|misnamed|narrowed|suspended");
        lines.Failures.Count(line => line.Contains("disabled here", StringComparison.Ordinal)).ShouldBe(4);
        (await RightsAsync("direct", "ofdirect", "member", "misnamed", "suspended", "narrowed"))
            .ShouldBe("off|off|off|off|off|Get Put Delete");
    }

    [Fact]
    public async Task A_redefined_built_in_policy_keeps_its_document_unless_the_built_in_one_is_in_use()
    {
        await ImportAsync(scope: new("another source"));
        _minio.Put("policies", "readwrite", Statement("Allow", "s3:GetObject"));
        _minio.Put("policies", "writeonly", Statement("Allow", "s3:DeleteObject"));
        AddUser("bob", "readwrite,writeonly");

        Lines lines = await ImportAsync();

        lines.Failed.ShouldBe("readwrite|alice|bob");
        lines.Notes[^1].ShouldContain("'writeonly'");
        (await RightsAsync("alice", "bob")).ShouldBe("Get Put|Delete");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("another-secret")]
    public async Task A_local_user_of_the_same_name_gets_nothing(string? secret)
    {
        IamGateway gateway = await FollowAsync();
        IamUser local = IamGateway.NewUser("alice");
        await gateway.ChangeAsync(edit => edit.Put(local));
        if (secret is not null)
        {
            var key = new NewCredential("alice", secret);
            await new UserKeys(gateway.Services).CreateAsync(gateway.Account.Owner, local, key);
        }

        (await ImportAsync()).Failed.ShouldBe("alice|reader");

        (await FollowAsync()).Account.Find<IamUser>("alice")!.References.ShouldBeEmpty();
        (await RightsAsync("reader")).ShouldBe("off");
    }

    [Fact]
    public async Task Later_changes_at_the_source_follow_through_any_crash()
    {
        string before = JsonSerializer.Serialize(_minio.Tables);
        for (int allowed = 0, left = -1; left < 0; allowed++)
        {
            _minio.Tables = JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, JsonElement>>>(before)!;
            _settings = new ObservedSettings(new MemorySettings());
            Array.ForEach(["gone", "paused", "detached"], name => AddUser(name, "readwrite"));
            AddService("revoked", "alice");
            await ImportAsync();
            _minio.Put("policies", "keep", Statement("Deny", "s3:PutObject"));
            _minio.Put("users", "alice", """{"secretKey":"hidden-new wörd"}""");
            AddService("reader", "alice");
            AddUser("paused", "readwrite", "disabled");
            AddUser("detached", "");
            _minio.Remove("gone", "revoked");
            int writes = allowed;
            _settings.Write = (_, write) => Interlocked.Decrement(ref writes) >= 0 ? write() : throw new IOException();
            (await Record.ExceptionAsync(() => ImportAsync()) is null or IOException).ShouldBeTrue();
            (left, writes) = (writes, int.MaxValue);

            (await ImportAsync()).Failures.ShouldBeEmpty();

            (await RightsAsync("alice", "reader", "gone", "revoked", "paused", "detached"))
                .ShouldBe("Get Delete|Get Delete|off|off|off|");
            _seal.TryOpen((await FollowAsync()).Cache.FindRecord("alice")!).ShouldBe("hidden-new wörd");
        }
    }

    [Fact]
    public async Task A_group_and_a_policy_go_with_their_source_and_never_with_another()
    {
        await ImportAsync();
        _minio.Remove("team", "keep");

        await ImportAsync(scope: new("another source"));
        (await RightsAsync("alice")).ShouldBe("Get Put");

        (await ImportAsync()).Failures.ShouldBeEmpty();
        (await FollowAsync()).Account.All.Select(entity => entity.Name).ShouldBe(["alice"]);
    }

    [Fact]
    public async Task What_can_no_longer_be_imported_loses_its_rights_until_it_can()
    {
        _minio.Put("policies", "own", Statement("Allow", "s3:GetObject"));
        AddUser("bob", "own");
        AddUser("carol", "own");
        await ImportAsync();
        string before = JsonSerializer.Serialize(_minio.Tables);
        await (await FollowAsync()).ChangeAsync(edit => edit.Put(
            edit.Account.Find<IamUser>("carol")! with { GroupIds = [edit.Account.Find<IamGroup>("team")!.Id] }));
        AddService("reader", "alice", Statement("Allow", "s3:GetObject", Unknown));
        _minio.Put("policies", "own", Statement("Allow", "s3:GetObject", Unknown));
        _minio.Put("users", "bob", """{"secretKey":"short"}""");

        for (int run = 0; run < 2; run++)
        {
            Lines lines = await ImportAsync(scope: new("minio") { HasSwitched = true });
            (await RightsAsync("alice", "reader", "bob", "carol")).ShouldBe("Get Put|off|off|");
            lines.Failed.ShouldBe("own|bob|carol|reader");
            lines.Failures[^1].ShouldContain("disabled here");
        }

        _minio.Put("policies", "keep", Statement("Deny", "s3:GetObject", Unknown));
        _minio.Put("policies", "own", Statement("Allow", "s3:GetObject"));
        (await ImportAsync()).Failures[0].ShouldContain("denies all of S3");
        (await RightsAsync("alice")).ShouldBe("off");

        _minio.Tables = JsonSerializer.Deserialize<Dictionary<string, Dictionary<string, JsonElement>>>(before)!;
        (await ImportAsync()).Failed.ShouldBe("carol");
        (await RightsAsync("alice", "reader", "bob", "carol")).ShouldBe("Get Put|Get|Get|Get");
    }

    [Fact]
    public async Task A_source_that_no_longer_shows_its_users_is_a_problem()
    {
        await ImportAsync();
        (_minio.Refusal, _minio.IsLive) = (HttpStatusCode.NotFound, false);

        (await ImportAsync()).Failures.ShouldHaveSingleItem().ShouldContain("keep their rights");
    }

    [Fact]
    public async Task Changes_and_deletions_here_stay_unless_they_are_to_be_restored()
    {
        AddUser("bob", "readwrite");
        AddUser("carol", "readwrite");
        await ImportAsync();
        IamGateway gateway = await FollowAsync();
        await gateway.Services.Credentials.DeleteAsync("reader", default);
        await gateway.ChangeAsync(edit =>
        {
            edit.Remove(edit.Account.Find<IamUser>("bob")!);
            edit.Put(edit.Account.Find<IamUser>("carol")! with { IsDisabled = true });
        });

        (await ImportAsync()).Failed.ShouldBe("bob|carol|reader");
        (await ImportAsync(scope: new("minio") { HasSwitched = true })).Failures.ShouldBeEmpty();
        (await RightsAsync("bob", "carol", "reader")).ShouldBe("off|off|off");

        (await ImportAsync(scope: new("minio") { Restores = true })).Failures.ShouldBeEmpty();
        (await RightsAsync("bob", "carol", "reader")).ShouldBe("Get Put Delete|Get Put Delete|Get");
    }

    [Fact]
    public async Task After_an_import_without_a_ledger_equal_keys_follow_and_others_are_named()
    {
        AddUser("bob", "readwrite");
        await ImportAsync(scope: new("an earlier release"));
        var scope = new AccountScope("minio") { InheritedSince = DateTimeOffset.UnixEpoch, Restores = true };
        _minio.Remove("bob");
        (await ImportAsync(scope: scope)).Failed.ShouldBe("bob");
        _minio.Remove("reader");

        (await ImportAsync(scope: scope)).Failed.ShouldBe("bob");

        (await RightsAsync("bob", "reader")).ShouldBe("Get Put Delete|off");
    }

    [Fact]
    public async Task Service_accounts_go_to_the_root_only_if_the_source_key_is_the_roots()
    {
        AddService("ofroot", "oldroot");

        (await ImportAsync(accessKey: "alice")).Failed.ShouldBe("ofroot");
        (await RightsAsync("ofroot")).ShouldBe("off");

        (await ImportAsync(accessKey: "ofroot")).Failures.ShouldBeEmpty();
        (await ImportAsync(accessKey: "alice")).Failures.ShouldBeEmpty();
        (await RightsAsync("ofroot")).ShouldBe("Get Put Delete");
    }

    [Fact]
    public async Task No_crash_widens_a_key_and_a_repetition_completes_the_import()
    {
        AddService("paused", "alice", status: "off");
        for (int allowed = 0, left = -1; left < 0; allowed++)
        {
            int writes = allowed;
            _settings = new ObservedSettings(new MemorySettings())
            {
                Write = (_, write) => Interlocked.Decrement(ref writes) >= 0 ? write() : throw new IOException("crash"),
            };
            (await Record.ExceptionAsync(() => ImportAsync()) is null or IOException).ShouldBeTrue();
            left = writes;
            _settings.Write = (_, write) => write();
            (await RightsAsync("alice", "reader", "paused"))
                .ShouldBeOneOf("off|off|off", "Get Put|off|off", "Get Put|Get|off");

            (await ImportAsync()).Failures.ShouldBeEmpty();

            (await RightsAsync("alice", "reader", "paused")).ShouldBe("Get Put|Get|off");
        }
    }

    [Theory]
    [InlineData(400, false)]
    [InlineData(403, false)]
    [InlineData(404, false)]
    [InlineData(501, true)]
    [InlineData(200, false)]
    public async Task Another_store_gives_one_note(int status, bool isLive)
    {
        (_minio.Refusal, _minio.IsLive) = ((HttpStatusCode)status, isLive);

        Lines lines = await ImportAsync();

        lines.Failures.ShouldBeEmpty();
        lines.Notes.ShouldHaveSingleItem().ShouldContain("no MinIO");
    }

    [Fact]
    public async Task An_object_at_the_path_of_the_export_is_no_export()
    {
        _minio.IsObject = true;

        (await ImportAsync()).Notes.ShouldHaveSingleItem().ShouldContain("no MinIO");
    }

    [Fact]
    public async Task A_denied_key_fails_with_the_actions_and_a_busy_source_throws()
    {
        _minio.Refusal = HttpStatusCode.Forbidden;
        Lines lines = await ImportAsync();
        lines.Failures[0].ShouldContain("admin:ExportIAM");
        lines.Failures[1].ShouldContain("admin:GetBucketQuota");

        _minio.Refusal = HttpStatusCode.ServiceUnavailable;
        await Assert.ThrowsAsync<S3ClientException>(() => ImportAsync());
    }

    [Fact]
    public async Task An_export_that_ends_early_imports_nothing()
    {
        _minio.Tables.Remove("group_mappings");

        (await ImportAsync()).Failures.ShouldHaveSingleItem().ShouldContain("group_mappings.json");

        (await _settings.ListAsync("", default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_mappings_of_a_directory_follow_the_source_and_lose_no_Deny()
    {
        _providers = [new LdapOptions()];
        AddService("anns", "uid=ann,o=a", claim: "ldapUsername");
        _minio.Put("policies", "odd", Statement("Deny", "s3:PutObject", Unknown));
        List<string> rights = [];
        foreach (string policy in (string[])["readwrite,keep", "readwrite,odd", "readwrite", ""])
        {
            _minio.Put("stsuser_mappings", "UID=Ann, O=a", JsonSerializer.Serialize(new { policy }));
            await ImportAsync();
            rights.Add(await RightsAsync("anns"));
        }

        rights.ShouldBe(["Get Put", "", "Get Put Delete", ""]);
    }

    [Fact]
    public async Task A_quota_arrives_and_one_that_exists_stays()
    {
        BucketRecord media = await CreateBucketAsync("media", new Quota(Objects: 7));
        BucketRecord logs = await CreateBucketAsync("logs", new Quota(Bytes: 5));
        _minio.QuotaBytes = 1024;

        (await ImportAsync(isDryRun: true)).Failures.ShouldHaveSingleItem().ShouldContain("logs");
        (await _store.Quotas.FindLimitedAsync(media, default))!.Quota.ShouldBe(new Quota(Objects: 7));
        (await ImportAsync()).Failures.ShouldHaveSingleItem().ShouldContain("logs");

        (await _store.Quotas.FindLimitedAsync(media, default))!.Quota.ShouldBe(new Quota(1024, 7));
        (await _store.Quotas.FindLimitedAsync(logs, default))!.Quota.ShouldBe(new Quota(Bytes: 5));
    }

    private static string Statement(string effect, string actions, string more = "") =>
        $$"""{"Version":"2012-10-17","Statement":[{"Effect":"{{effect}}","Action":"""
        + JsonSerializer.Serialize(actions.Split(',')) + ""","Resource":["arn:aws:s3:::*"]""" + more + "}]}";

    private static string RightsOf(Principal who)
    {
        string[] verbs = ["Get", "Put", "Delete"];
        var state = new AccessState(IamGateway.Root);
        var target = Resource.OfArn("arn:aws:s3:::media/key");
        return string.Join(' ', verbs.Where(verb => AccessRules.Decide(
            who, new Ask($"s3:{verb}Object", target), new Facts(IamGateway.Root), state).Grant is not null));
    }

    private void AddUser(string name, string policy, string status = "enabled")
    {
        _minio.Put("users", name, JsonSerializer.Serialize(new { secretKey = $"hidden-{name}", status }));
        _minio.Put("user_mappings", name, JsonSerializer.Serialize(new { version = 0, policy }));
    }

    private void AddGroup(string name, string policy, string member, string status = "enabled")
    {
        _minio.Put("groups", name, JsonSerializer.Serialize(new { version = 1, status, members = new[] { member } }));
        _minio.Put("group_mappings", name, JsonSerializer.Serialize(new { version = 0, policy }));
    }

    private void AddService(
        string accessKey,
        string parent,
        string policy = "null",
        string status = "on",
        string expiry = "1970-01-01T00:00:00Z",
        string claim = "parent")
    {
        var entry = new
        {
            parent,
            accessKey,
            secretKey = $"hidden-{accessKey}",
            claims = new Dictionary<string, string> { [claim] = parent },
            sessionPolicy = JsonElement.Parse(policy),
            status,
            name = "app",
            description = "text",
            expiration = expiry,
        };
        _minio.Put("svcaccts", accessKey, JsonSerializer.Serialize(entry));
    }

    private async Task<BucketRecord> CreateBucketAsync(string name, Quota quota)
    {
        var seed = new BucketSeed(name, IamGateway.Root, "here", ShardCount: 0, DateTimeOffset.UnixEpoch);
        BucketRecord bucket = (await _store.CreateBucketAsync(seed, default)).Bucket!;
        await _store.Quotas.SetAsync(bucket, quota, default);
        return bucket;
    }

    /// <summary>A process that has just started.</summary>
    private Task<IamGateway> FollowAsync() => new IamGateway(_settings, _seal, _providers).FollowAsync();

    /// <summary>The verbs on objects that each key may use, or "off" if it signs nothing.</summary>
    private async Task<string> RightsAsync(params string[] accessKeys)
    {
        IamGateway gateway = await FollowAsync();
        return string.Join(
            '|', accessKeys.Select(key => gateway.Cache.Find(key) is { } found ? RightsOf(found.Principal) : "off"));
    }

    private async Task<Lines> ImportAsync(
        bool isDryRun = false, string accessKey = "oldroot", AccountScope? scope = null)
    {
        using var http = new HttpClient(_minio, disposeHandler: false);
        var keys = new S3Keys(accessKey, "hidden-source");
        var source = new S3Client(http, new Uri("http://minio.invalid"), keys, TimeProvider.System);
        var import = new MinioAccountImport((await FollowAsync()).Services, _store).For(scope ?? new("minio"));
        var lines = new Lines();
        await import.ImportUsersAsync(source, lines, isDryRun, default);
        await import.ImportQuotasAsync(source, ["media", "logs"], lines, isDryRun, default);
        string.Concat(lines.Notes.Concat(lines.Failures)).ShouldNotContain("hidden-");
        return lines;
    }

    private sealed class Lines : IImportReport
    {
        public List<string> Notes { get; } = [];

        public List<string> Failures { get; } = [];

        /// <summary>The first name in each failure.</summary>
        public string Failed => string.Join('|', Failures.Select(line => line.Split('\'')[1]));

        public void Note(PlainText line) => Notes.Add(line.ToString());

        public void Fail(PlainText line) => Failures.Add(line.ToString());
    }
}
