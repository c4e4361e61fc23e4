using System.Text;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Credentials;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

/// <summary>Owners beside the root owner: what operators do with them, and what gateways make of them.</summary>
public sealed class UserServiceTests
{
    private readonly ModelMetadataStore _metadataStore = new(shardCount: 1, bucketShards: 1);
    private readonly UserService _service;
    private readonly CredentialCache _cache = new(
        new RootCredentials("ROOTKEY", "rootsecret", FromEnvironment: true),
        GatewayOptions.DefaultOwnerId,
        "root",
        SecretSeal.None,
        NullLogger.Instance);

    public UserServiceTests() =>
        _service = new UserService(_metadataStore.Settings, _metadataStore, SecretSeal.None, TimeProvider.System);

    [Fact]
    public async Task A_new_user_is_accepted_with_its_key_and_acts_for_itself()
    {
        CredentialRecord key = await AddAsync("ann");
        await _cache.RefreshAsync(_metadataStore.Settings, null, default);

        _cache.Find(key.AccessKey)!.Principal.Account.ShouldBe("ann");
        _cache.FindOwner("ann")!.DisplayName.ShouldBe("Ann");
        _cache.FindOwner("ann")!.AccountId.ShouldMatch("^[0-9]{12}$");
        UserHoldings listed = (await _service.ListAsync(default)).ShouldHaveSingleItem();
        listed.User.Email.ShouldBe("ann@example.com");
        listed.AccessKeys.ShouldBe([key.AccessKey]);
    }

    [Fact]
    public async Task A_key_that_outlived_its_user_does_not_open_a_new_user_with_the_same_id()
    {
        CredentialRecord late = await AddAsync("ann");
        (await _service.RemoveAsync("ann", heir: null, default)).Fault.ShouldBeNull();
        await _metadataStore.Settings.PutAsync(late.SettingName, late.ToJson(), null, default);

        await AddAsync("ann");
        await _cache.RefreshAsync(_metadataStore.Settings, null, default);

        _cache.Find(late.AccessKey).ShouldBeNull();
    }

    [Fact]
    public async Task A_gateway_that_knows_no_users_does_not_take_their_keys_for_the_root_owners()
    {
        CredentialRecord key = await AddAsync("ann");
        Setting kept = (await _metadataStore.Settings.FindAsync(key.SettingName, default))!;
        Encoding.UTF8.GetString(kept.Value.Span).ShouldNotContain("\"secretKey\"");
    }

    [Theory]
    [InlineData("ann", "222222222222", "free-key", "there is a user ann already")]
    [InlineData("root", "222222222222", "free-key", "there is a user root already")]
    [InlineData("bob", "111111111111", "free-key", "there is an account id 111111111111 already")]
    [InlineData("bob", "000000000000", "free-key", "there is an account id 000000000000 already")]
    [InlineData("bob", "222222222222", "ann-key", "there is an access key ann-key already")]
    [InlineData("111111111111", "222222222222", "free-key", "there is an account id 111111111111 already")]
    public async Task What_somebody_has_already_is_refused_and_leaves_nothing(
        string id, string accountId, string accessKey, string fault)
    {
        await _service.AddAsync(
            new NewUser("ann", "111111111111", "", ""), new NewCredential("ann-key", "ann-secret"), default);

        (UserRecord? user, _, ServiceResult answer) = await _service.AddAsync(
            new NewUser(id, accountId, "", ""), new NewCredential(accessKey, "bob-secret"), default);

        user.ShouldBeNull();
        answer.Fault.ShouldBe(fault);
        (await _service.ListAsync(default)).Count.ShouldBe(1);
    }

    [Fact]
    public async Task Of_users_that_are_added_at_once_one_gets_an_account_id()
    {
        var added = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => _service.AddAsync(
            new NewUser($"user{i}", "111111111111", "", ""), new NewCredential(null, null), default).AsTask()));

        added.Count(one => one.Answer.Fault is null).ShouldBe(1);
        UserHoldings only = (await _service.ListAsync(default)).ShouldHaveSingleItem();
        (await _service.RemoveAsync(only.User.Id, null, default)).Fault.ShouldBeNull();
        (await _metadataStore.Settings.ListAsync("account/", default)).ShouldBeEmpty();
        (await _service.AddAsync(new NewUser("ann", "111111111111", "", ""), new NewCredential(null, null), default))
            .Answer.Fault.ShouldBeNull();
    }

    [Fact]
    public async Task A_number_that_was_taken_for_a_user_who_never_came_is_free()
    {
        await _metadataStore.Settings.PutAsync("account/111111111111", "gone"u8.ToArray(), null, default);
        (await _service.AddAsync(new NewUser("ann", "111111111111", "", ""), new NewCredential(null, null), default))
            .Answer.Fault.ShouldBeNull();
    }

    [Fact]
    public async Task Who_owns_buckets_stays_until_somebody_gets_them()
    {
        CredentialRecord key = await AddAsync("ann");
        await AddAsync("bob");
        await _metadataStore.CreateBucketAsync("first", "ann", "us-east-1", 0, DateTimeOffset.UnixEpoch, default);

        (await _service.RemoveAsync("ann", null, default)).Fault.ShouldNotBeNull()
            .ShouldContain("owns 1 bucket(s) (first)");
        (await _service.RemoveAsync("ann", "nobody", default)).Fault.ShouldNotBeNull().ShouldContain("nobody");
        (await _service.RemoveAsync("ann", "ann", default)).Fault.ShouldNotBeNull();
        await _cache.RefreshAsync(_metadataStore.Settings, null, default);
        _cache.Find(key.AccessKey).ShouldNotBeNull();

        (await _service.RemoveAsync("ann", "bob", default)).Fault.ShouldBeNull();
        await _cache.RefreshAsync(_metadataStore.Settings, null, default);
        _cache.Find(key.AccessKey).ShouldBeNull();
        _cache.FindOwner("ann").ShouldBeNull();
        (await _metadataStore.FindBucketAsync("first", default))!.Owner.ShouldBe("bob");

        (await _service.RemoveAsync("bob", UserService.RootName, default)).Fault.ShouldBeNull();
        (await _metadataStore.FindBucketAsync("first", default))!.Owner.ShouldBe(GatewayOptions.DefaultOwnerId);
        (await _service.ListAsync(default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_key_goes_with_its_user_and_needs_one()
    {
        var keys = new CredentialService(_metadataStore.Settings, SecretSeal.None, TimeProvider.System);
        await AddAsync("ann");
        CredentialRecord second = (await keys.CreateAsync(
            new NewCredential(null, null) { UserId = "ann" }, default)).Record!;
        (await _service.RemoveAsync("ann", null, default)).Fault.ShouldBeNull();

        (await keys.ListAsync(default)).ShouldBeEmpty();
        (await keys.CreateAsync(new NewCredential(null, null) { UserId = "ann" }, default)).Answer.Fault
            .ShouldBe("there is no user ann");

        // Left behind by somebody who made it at the same time.
        await _metadataStore.Settings.PutAsync(second.SettingName, second.ToJson(), null, default);
        await _cache.RefreshAsync(_metadataStore.Settings, null, default);
        _cache.Find(second.AccessKey).ShouldBeNull();
    }

    [Theory]
    [InlineData("a/b", null, "an id")]
    [InlineData("..", null, "an id")]
    [InlineData(null, "123", "12 digits")]
    public void What_cannot_be_a_user_is_told_why(string? id, string? accountId, string fault) =>
        new NewUser(id, accountId, "", "").Fault.ShouldNotBeNull().ShouldContain(fault);

    private async Task<CredentialRecord> AddAsync(string id)
    {
        string name = char.ToUpperInvariant(id[0]) + id[1..];
        (_, CredentialRecord? key, ServiceResult answer) = await _service.AddAsync(
            new NewUser(id, null, name, $"{id}@example.com"), new NewCredential(null, null), default);
        answer.Fault.ShouldBeNull();
        return key!;
    }
}
