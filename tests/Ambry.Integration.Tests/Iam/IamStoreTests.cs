using System.Text;
using System.Text.Json;
using Ambry.Access.Policies;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Host;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using static Ambry.Integration.Tests.Iam.IamGateway;

namespace Ambry.Integration.Tests.Iam;

/// <summary>Transactions of several gateways on one metadata store that fails.</summary>
public sealed class IamStoreTests
{
    private static readonly SettingResult Unknown = new(MetadataError.Unavailable, 0);

    private readonly MemorySettings _settings = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Every_gateway_sees_whole_transactions_whichever_writes_fail(int seed)
    {
        var random = new Random(seed);
        ulong failing = 0;
        int writes = 0;
        var faulty = new ObservedSettings(_settings)
        {
            Write = async (_, write) => ((failing >> (2 * (Interlocked.Increment(ref writes) % 32))) & 3) switch
            {
                1 => Unknown,
                2 => await write() with { Error = MetadataError.Unavailable },
                _ => await write(),
            },
        };
        IamGateway[] gateways = [new(faulty), new(faulty), new(faulty)];
        var seldom = new IamGateway(_settings);
        string before = "";
        for (int step = 0; step < 200; step++)
        {
            (failing, writes) = (random.Next(3) == 0 ? (ulong)random.NextInt64() : 0, 0);
            string after = before;
            Exception? fault = await Record.ExceptionAsync(() => gateways[random.Next(3)].ChangeAsync(edit =>
            {
                Describe(edit.Before).ShouldBe(before, $"seed {seed}, step {step}");
                ChangeAtRandom(edit, random);
                after = Describe(edit.Account);
            }));

            (fault is null or IOException).ShouldBeTrue($"seed {seed}, step {step}: {fault}");
            IamGateway reader = step % 70 == 0 ? seldom : new IamGateway(_settings);
            string stored = Describe((await reader.FollowAsync()).Account);
            stored.ShouldBeOneOf(fault is null ? [after] : [before, after], $"seed {seed}, step {step}");
            before = stored;
        }
    }

    [Fact]
    public async Task Concurrent_changes_through_several_gateways_are_all_kept()
    {
        IamGateway[] gateways = [new(_settings), new(_settings), new(_settings)];
        await gateways[0].ChangeAsync(edit => edit.Put(NewUser("ann")));

        await Task.WhenAll(Enumerable.Range(0, 45).Select(number => Task.Run(() => gateways[number % 3].ChangeAsync(
            edit =>
            {
                IamUser ann = edit.Account.Find<IamUser>("ann")!;
                edit.Put(ann with { Tags = [.. ann.Tags, new IamTag($"k{number}", "")] });
                edit.Put(NewUser($"user{number}"));
            }))));

        IamAccount account = (await new IamGateway(_settings).FollowAsync()).Account;
        (account.Find<IamUser>("ann")!.Tags.Count, account.Count(EntityKind.User)).ShouldBe((45, 46));
        (await _settings.ListAsync("iam/entity/", default)).Count.ShouldBe(46, "no reservation is left");
    }

    [Fact]
    public async Task A_group_is_not_deleted_while_another_gateway_adds_a_member()
    {
        var observed = new ObservedSettings(_settings);
        IamGateway first = new(observed), second = new(_settings);
        IamGroup group = NewGroup("staff");
        await first.ChangeAsync(edit => edit.Put(group));
        observed.Write = async (_, write) =>
        {
            await second.ChangeAsync(edit => edit.Put(NewUser("ann") with { GroupIds = [group.Id] }));
            return await write();
        };

        var refused = await Should.ThrowAsync<QueryException>(() => first.ChangeAsync(edit => edit.Remove(group)));

        refused.Error.ShouldBe(QueryErrors.DeleteConflict);
    }

    [Fact]
    public async Task A_delayed_write_does_not_bring_back_a_deleted_user()
    {
        Func<ValueTask<SettingResult>>? delayed = null;
        int writes = 0;
        var slow = new ObservedSettings(_settings)
        {
            // The reservation and the commit arrive in time.
            Write = (_, write) => ++writes < 3 ? write() : ValueTask.FromResult((delayed = write, Unknown).Unknown),
        };
        await new IamGateway(slow).ChangeAsync(edit => edit.Put(NewUser("ann")));
        await new IamGateway(_settings).ChangeAsync(edit => edit.Remove(edit.Account.Find<IamUser>("ann")!));

        (await delayed!()).Error.ShouldBe(MetadataError.PreconditionFailed);

        (await _settings.ListAsync("iam/entity/", default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_change_to_a_group_costs_the_same_with_ten_and_a_thousand_members()
    {
        long few = await MeasureAsync(10), many = await MeasureAsync(1000);

        many.ShouldBeLessThanOrEqualTo(few);

        static async Task<long> MeasureAsync(int members)
        {
            var observed = new ObservedSettings(new MemorySettings());
            IamGateway writer = new(observed), follower = new(observed);
            IamGroup group = NewGroup("staff");
            await writer.ChangeAsync(edit => Enumerable.Range(0, members).ToList()
                .ForEach(number => edit.Put(NewUser($"user{number}") with { GroupIds = [edit.Put(group).Id] })));
            await writer.ChangeAsync(edit => edit.Put(group with { Path = "/moved/" }));
            await follower.FollowAsync();
            long before = observed.Bytes;

            await writer.ChangeAsync(edit => edit.Put(group with { AttachedPolicyIds = [BuiltInPolicies.All[0].Id] }));
            await follower.Cache.Iam.RefreshAsync(observed, [IamCodec.HeadOf(writer.Account.Owner)], default);

            follower.Cache.FindPrincipal("root/user7")!.Policies.ShouldHaveSingleItem();
            return observed.Bytes - before;
        }
    }

    [Fact]
    public async Task A_group_of_a_newer_release_denies_its_members_everything()
    {
        var gateway = new IamGateway(_settings);
        IamGroup group = NewGroup("staff");
        await gateway.ChangeAsync(edit => edit.Put(group));
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann") with { GroupIds = [group.Id] }));
        await RewriteAsync(IamCodec.EntitiesOf(gateway.Account.Owner) + group.Id, "\"name\"");

        IamGateway older = await new IamGateway(_settings).FollowAsync();

        older.Cache.FindPrincipal("root/ann")!.Policies.ShouldHaveSingleItem().Policy.ShouldBe(Policy.DenyAll);
    }

    [Fact]
    public async Task A_head_of_a_newer_release_hides_the_account_and_is_not_overwritten()
    {
        var gateway = new IamGateway(_settings);
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann")));
        await RewriteAsync(IamCodec.HeadOf(gateway.Account.Owner), "\"earlier\"");

        await Should.ThrowAsync<IOException>(() => gateway.ChangeAsync(edit => edit.Put(NewUser("bob"))));

        gateway.Account.All.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_users_key_has_none_of_the_fields_in_which_earlier_releases_find_a_secret(bool isSealed)
    {
        var seal = new SecretSeal(isSealed ? KeyRing.Parse(new string('a', 64)) : null, isAlone: true);
        var gateway = new IamGateway(_settings, seal);
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann")));

        CredentialRecord key = await CreateKeyAsync(gateway, Root);

        string stored = Encoding.UTF8.GetString((await _settings.FindAsync(key.SettingName, default))!.Value.Span);
        JsonSerializer.Deserialize<Dictionary<string, JsonElement>>(stored)!.Keys
            .Intersect(["secretKey", "userSecretKey", "sealedSecretKey"]).ShouldBeEmpty();
        stored.Contains(key.SecretKey, StringComparison.Ordinal).ShouldBe(!isSealed);
        gateway.Cache.Find(key.AccessKey)!.Principal.Arn.ShouldBe("arn:aws:iam::000000000000:user/ann");
    }

    [Fact]
    public async Task A_sealed_secret_does_not_open_as_a_key_of_the_account()
    {
        var gateway = new IamGateway(_settings, new SecretSeal(KeyRing.Parse(new string('a', 64)), isAlone: true));
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann")));
        string accessKey = (await CreateKeyAsync(gateway, Root)).AccessKey;
        CredentialRecord stored = (await gateway.Services.Credentials.FindAsync(accessKey, default))!;

        await _settings.PutAsync(stored.SettingName, (stored with { IamUserId = null }).ToJson(), null, default);

        (await gateway.FollowAsync()).Cache.Find(accessKey).ShouldBeNull();
    }

    [Fact]
    public async Task Removing_an_account_removes_its_entities_and_a_new_one_with_its_id_inherits_nothing()
    {
        var users = new UserService(_settings, new ModelMetadataStore(1, 0), SecretSeal.None, TimeProvider.System);
        await users.AddAsync(new NewUser("team", "111122223333", "", ""), new NewCredential(null, null), default);
        IamGateway gateway = await new IamGateway(_settings).FollowAsync();
        IamGateway behind = await new IamGateway(_settings).FollowAsync();
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann")), "team");
        CredentialRecord key = await CreateKeyAsync(gateway, "team");

        (await users.RemoveAsync("team", null, default)).ShouldBe(ServiceResult.Done);

        (await _settings.ListAsync("", default)).Select(setting => setting.Name)
            .ShouldBe(["removed-account/111122223333", "removed-account/team"]);
        await behind.ChangeAsync(edit => edit.Put(NewUser("late")), "team");
        await users.AddAsync(new NewUser("team", "111122223333", "", ""), new NewCredential(null, null), default);
        (await gateway.FollowAsync()).Cache.Iam.FindAccountByNumber("111122223333")!.All.ShouldBeEmpty();
        gateway.Cache.Find(key.AccessKey).ShouldBeNull();
    }

    [Fact]
    public async Task A_gateway_without_the_metadata_store_does_not_answer_from_memory()
    {
        var gateway = new IamGateway(_settings);
        await gateway.ChangeAsync(edit => edit.Put(NewUser("ann")));

        _settings.IsDown = true;

        await Should.ThrowAsync<IOException>(async () => await gateway.Services.Store.ReadAsync(Root, default));
    }

    private static async Task<CredentialRecord> CreateKeyAsync(IamGateway gateway, string account) =>
        (await new UserKeys(gateway.Services).CreateNamedAsync($"{account}/ann", new(null, null), default))
        .Record.ShouldNotBeNull();

    /// <summary>Creates, deletes and swaps the names of a few users.</summary>
    private static void ChangeAtRandom(IamEdit edit, Random random)
    {
        foreach (int number in Enumerable.Range(0, 8).Where(_ => random.Next(3) == 0))
        {
            IamUser? user = edit.Before.Find<IamUser>($"user{number}");
            if (user is null)
            {
                edit.Put(NewUser($"user{number}"));
            }
            else if (random.Next(2) == 0)
            {
                edit.Remove(user);
            }
            else
            {
                edit.Put(user with { Name = $"former{random.Next()}" });
                edit.Put(NewUser(user.Name));
            }
        }

        edit.Before.List<IamUser>().Where(user => user.Name[0] == 'f').Take(1).ToList().ForEach(edit.Remove);
    }

    /// <summary>Adds a field that this release does not know.</summary>
    private async Task RewriteAsync(string name, string before)
    {
        string json = Encoding.UTF8.GetString((await _settings.FindAsync(name, default))!.Value.Span);
        json = json.Replace(before, $"\"new\":1,{before}");
        await _settings.PutAsync(name, Encoding.UTF8.GetBytes(json), null, default);
    }
}
