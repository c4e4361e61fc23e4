using System.Text;
using Ambry.Identity.AccessFile;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Integration.Tests.Host;
using Ambry.Metadata;
using static Ambry.Integration.Tests.Iam.IamGateway;

namespace Ambry.Integration.Tests.Iam;

public sealed class AccessFileTests
{
    private const string Team = """
        policies:
          read:
            document: {Statement: {Effect: Allow, Action: s3:GetObject, Resource: "*"}}
        groups:
          staff: {policies: read}
        users:
          ann:
            groups: [staff]
            boundary: AmazonS3FullAccess
            keys:
              - accessKey: ann-key
                secretKey: the-secret-of-ann
        roles:
          ci:
            trust:
              Statement: {Effect: Allow, Action: sts:AssumeRole, Principal: {AWS: "arn:aws:iam::000000000000:user/ann"}}
        oidcProviders:
          https://id.example.com/realm: {clientIds: [s3]}
        """;

    private readonly MemorySettings _settings = new();
    private readonly ObservedSettings _observed;
    private readonly IamGateway _gateway;

    public AccessFileTests() => _gateway = new IamGateway(_observed = new ObservedSettings(_settings));

    [Fact]
    public async Task A_plan_changes_nothing_and_lists_what_applying_does_once()
    {
        string[] planned = Lines(await new AccessFileService(_gateway.Services).PlanAsync(Read(Team), default));

        (await _settings.ListAsync("", default)).ShouldBeEmpty();
        planned.ShouldBe([
            "create group staff", "create oidc-provider id.example.com/realm", "create policy read", "create role ci",
            "create user ann", "create access key ann-key"
        ]);
        (await ApplyAsync(Team)).ShouldBe(planned);
        (await ApplyAsync(Team)).ShouldBeEmpty();
        var ann = _gateway.Cache.Find("ann-key")!.Principal;
        ann.Policies.ShouldHaveSingleItem().Name.ShouldBe("arn:aws:iam::000000000000:policy/read");
        ann.Boundary!.Name.ShouldBe("arn:aws:iam::aws:policy/AmazonS3FullAccess");
    }

    [Fact]
    public async Task JSON_with_tabs_declares_the_same_as_YAML()
    {
        await ApplyAsync("""
            users:
              007:
                tags: {active: no}
                inlinePolicies:
                  p:
                    Version: 2012-10-17
                    Statement:
                      - {Effect: Deny, Action: "*", Resource: "*", Condition: {Bool: {aws:SecureTransport: false}}}
            """);

        string json = """
            {
            	"users":{"007":{"tags":{"active":"no"},"path":null,
            		"inlinePolicies":{"p":{"Version":"2012-10-17","Statement":[
            			{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"Bool":{"aws:SecureTransport":false}}}]}}}}
            }
            """;

        (await ApplyAsync(json)).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_entity_that_stays_keeps_its_id_and_a_policy_keeps_its_last_versions()
    {
        await ApplyAsync(Team);
        string id = _gateway.Account.Find<IamUser>("ann")!.Id;

        for (int i = 0; i < 6; i++)
        {
            (await ApplyAsync(Team.Replace("\"*\"", $"arn:aws:s3:::b{i}"))).ShouldBe(["update policy read"]);
        }

        _gateway.Account.Find<ManagedPolicy>("read")!.Versions.Select(one => one.Number).ShouldBe([3, 4, 5, 6, 7]);
        _gateway.Cache.Find("ann-key")!.Principal.Policies[0].Policy.Text.ShouldContain("b5");
        _gateway.Account.Find<IamRole>("ci")!.TrustedIds.Values.ShouldBe([id]);
    }

    [Fact]
    public async Task An_unchanged_trust_policy_stays_bound_to_the_account_that_had_the_number()
    {
        const string File = """
            roles:
              ci:
                trust: {Statement: {Effect: Allow, Action: "sts:AssumeRole", Principal: {AWS: "111122223333"}}}
            """;
        for (int generation = 1; generation <= 2; generation++)
        {
            var other = new UserRecord("other", "", "", "111122223333", DateTimeOffset.UnixEpoch.AddDays(generation));
            await _settings.PutAsync(
                other.SettingName, (other with { Generation = generation }).ToJson(), null, default);
            await _gateway.FollowAsync();
            await ApplyAsync(File);
        }

        _gateway.Account.Find<IamRole>("ci")!.TrustedIds.Values.ShouldBe(["1"]);
    }

    [Fact]
    public async Task Only_the_files_own_entities_and_their_keys_are_pruned_in_every_account()
    {
        var other = new UserRecord("other", "Other", "", "111122223333", DateTimeOffset.UnixEpoch);
        await _settings.PutAsync(other.SettingName, other.ToJson(), null, default);
        await _gateway.ChangeAsync(edit => edit.Put(NewUser("by-hand")));
        await ApplyAsync("name: second\nusers: {bob: }");
        await ApplyAsync(Team + "\naccounts: {other: {users: {eve: }}}");
        await new UserKeys(_gateway.Services).CreateNamedAsync("root/ann", new NewCredential(null, null), default);
        (await ApplyAsync(Team)).ShouldBe(["delete user eve"]);

        (await ApplyAsync("{}")).Length.ShouldBe(7);

        _gateway.Cache.Iam.Accounts.SelectMany(account => account.All).Select(entity => entity.Name)
            .ShouldBe(["by-hand", "bob"], ignoreOrder: true);
        (await _settings.ListAsync(CredentialRecord.Prefix, default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_API_cannot_change_the_files_entities_and_the_file_cannot_take_a_group_from_its_members()
    {
        await ApplyAsync(Team);
        IamGroup staff = _gateway.Account.Find<IamGroup>("staff")!;
        await _gateway.ChangeAsync(edit => edit.Put(NewUser("bob") with { GroupIds = [staff.Id] }));

        Task renaming = _gateway.ChangeAsync(edit => edit.Put(staff with { Name = "x" }));

        (await Should.ThrowAsync<QueryException>(renaming)).Error.ShouldBe(QueryErrors.UnmodifiableEntity);
        (await Should.ThrowAsync<AccessFileException>(() => ApplyAsync("{}")))
            .Message.ShouldBe("Cannot delete group staff: user bob is a member.");
        _gateway.Cache.Find("ann-key").ShouldNotBeNull();
    }

    [Fact]
    public async Task A_secret_rotates_without_being_shown_and_a_disabled_key_stays_disabled()
    {
        await ApplyAsync(Team);
        await _gateway.Services.Credentials.EnableAsync("ann-key", isEnabled: false, default);
        string next = Team.Replace("the-secret-of-ann", "the-next-secret-of-ann");

        List<FileChange> changes = await new AccessFileService(_gateway.Services).ApplyAsync(Read(next), default);

        changes.ShouldHaveSingleItem().Details.ShouldBe(["+ another secret"]);
        _gateway.Cache.Find("ann-key").ShouldBeNull();
        await ApplyAsync(next.Replace("- accessKey", "- enabled: True\n        accessKey"));
        Encoding.UTF8.GetString(_gateway.Cache.Find("ann-key")!.Secret).ShouldBe("the-next-secret-of-ann");
    }

    [Fact]
    public async Task A_disabled_key_stays_disabled_when_its_user_is_renamed()
    {
        const string File = "users: {ann: {keys: {accessKey: leaked, secretKey: the-secret-of-ann}}}";
        await ApplyAsync(File);
        await _gateway.Services.Credentials.EnableAsync("leaked", isEnabled: false, default);

        await ApplyAsync(File.Replace("{ann", "{anna"));

        _gateway.Cache.Find("leaked").ShouldBeNull();
    }

    [Fact]
    public async Task A_policy_from_the_API_does_not_take_the_place_of_a_built_in_one()
    {
        await ApplyAsync(Team);
        ManagedPolicy namesake = _gateway.Account.Find<ManagedPolicy>("read")! with
        {
            Id = EntityKind.Policy.NewId(),
            Name = "AmazonS3FullAccess",
            Source = null,
        };
        await _gateway.ChangeAsync(edit => edit.Put(namesake));

        (await ApplyAsync(Team)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_key_that_an_operator_deleted_leaves_room_for_another()
    {
        await ApplyAsync(Team);
        var wanted = new NewCredential("extra", "the-secret-of-extra");
        await new UserKeys(_gateway.Services).CreateNamedAsync("root/ann", wanted, default);
        await _gateway.Services.Credentials.DeleteAsync("extra", default);

        await ApplyAsync(Team.Replace("keys:", "keys:\n      - {accessKey: second, secretKey: the-second-secret}"));

        _gateway.Account.Find<IamUser>("ann")!.AccessKeys.ShouldBe(["ann-key", "second"], ignoreOrder: true);
    }

    [Fact]
    public async Task Applying_again_completes_the_keys_after_an_interruption()
    {
        _observed.Write = (name, write) => name.StartsWith(CredentialRecord.Prefix, StringComparison.Ordinal)
            ? ValueTask.FromResult(new SettingResult(MetadataError.NoLeader, 0))
            : write();
        await Should.ThrowAsync<IOException>(() => ApplyAsync(Team));
        _observed.Write = (_, write) => write();

        (await ApplyAsync(Team)).ShouldBe(["create access key ann-key"]);
    }

    [Theory]
    [InlineData("", "line 1: the file is empty; write {}")]
    [InlineData("# nothing\n", "line 1: the file is empty")]
    [InlineData("- ann", "line 1: the file must be a map")]
    [InlineData("users:\n  bob: [\n", "not valid YAML or JSON")]
    [InlineData("users:\n\tbob:", "line 1: not valid YAML or JSON up to line 2")]
    [InlineData("{\n  // note\n  \"users\": {}\n}", "A comment begins with #")]
    [InlineData("{}\n---\n{}", "line 2: a second document")]
    [InlineData("Users: {}", "line 1: the file has no field 'Users'; its fields are name, policies")]
    [InlineData("users:\n  bob:\n    boundry: x", "line 3: 'bob' has no field 'boundry'")]
    [InlineData("users:\n  bob:\n  bob:", "line 3: 'bob' appears twice")]
    [InlineData("users:\n  bob:\n  Bob:", "line 3: 'Bob' appears twice; names ignore case")]
    [InlineData("users:\n  b b:", "line 2: The user name 'b b' is invalid")]
    [InlineData("users:\n  bob:\n    groups:\n    - staff", "line 4: there is no group 'staff'")]
    [InlineData("users:\n  by-hand:", "line 2: the user by-hand exists already and belongs to the IAM API")]
    [InlineData("name: b\nusers:\n  ann:", "line 3: the user ann exists already and belongs to the access file 'def")]
    [InlineData("users:\n  bob:\n    keys: {accessKey: bob, secretKey: short}", "line 3: a secret key has 8")]
    [InlineData("users:\n  bob:\n    keys: {accessKey: bob}", "line 3: an item of 'keys' needs exactly one of")]
    [InlineData("users: {b: {keys: {accessKey: ROOTKEY, secretKey: 0123456789abcdef}}}", "ROOTKEY exists already")]
    [InlineData("users: {b: {keys: {accessKey: of-root, secretKey: 0123456789abcdef}}}", "of-root exists already")]
    [InlineData("policies:\n  p:\n    document: {Statement: {Effect: Allow}}", "line 3: Missing required field Action")]
    [InlineData("roles:\n  r: {}", "line 2: trust needs a policy")]
    [InlineData("users:\n  bob: *x", "line 2: the alias names no anchor")]
    [InlineData("users: !!map {}", "line 1: YAML tags are not supported")]
    [InlineData("accounts:\n  nobody: {}", "line 2: there is no account 'nobody'")]
    [InlineData("users: {bob: }\naccounts:\n  root: {}", "line 3: the account 'root' appears twice")]
    public async Task A_broken_file_changes_nothing_and_names_the_cause(string text, string cause)
    {
        await ApplyAsync(Team);
        await _gateway.ChangeAsync(edit => edit.Put(NewUser("by-hand")));
        await _gateway.Services.Credentials.CreateAsync(new NewCredential("of-root", "the-secret-of-root"), default);
        IReadOnlyList<Setting> before = await _settings.ListAsync("", default);

        var fault = await Should.ThrowAsync<AccessFileException>(() => ApplyAsync(text));

        fault.Message.ShouldContain(cause, Case.Sensitive);
        (await _settings.ListAsync("", default)).ShouldBe(before);
    }

    [Fact]
    public void Nesting_and_aliases_are_bounded()
    {
        string doubling = "a0: &a0 x\n" + string.Concat(
            Enumerable.Range(1, 20).Select(i => $"a{i}: &a{i} [*a{i - 1}, *a{i - 1}, *a{i - 1}, *a{i - 1}]\n"));

        Should.Throw<AccessFileException>(() => Read(doubling)).Message.ShouldContain("with its aliases");
        Should.Throw<AccessFileException>(() => Read(new string('[', 1_000_000))).Message.ShouldContain("24 levels");
    }

    private static AccessFileContent Read(string text) => AccessFileReader.Read(text, new Dictionary<string, string>());

    private static string[] Lines(List<FileChange> changes) =>
        [.. changes.Select(change => $"{change.Verb} {change.Kind} {change.Name}")];

    private async Task<string[]> ApplyAsync(string text) =>
        Lines(await new AccessFileService(_gateway.Services).ApplyAsync(Read(text), default));
}
