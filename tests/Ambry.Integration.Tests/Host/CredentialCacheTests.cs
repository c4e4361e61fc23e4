using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Node.Credentials;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

/// <summary>What a gateway makes of changes that it is told of one by one.</summary>
public sealed class CredentialCacheTests
{
    private static readonly string[] Keys = ["k1", "k2", "k3", "k4"];
    private static readonly string[] Users = ["ann", "bob"];

    private readonly MemorySettings _settings = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Change_by_change_it_comes_to_what_reading_everything_comes_to(int seed)
    {
        var random = new Random(seed);
        CredentialCache followed = Create();
        for (int step = 0; step < 300; step++)
        {
            HashSet<string> names = [];
            for (int i = random.Next(1, 4); i > 0; i--)
            {
                names.Add(await ChangeAsync(random));
            }

            await followed.RefreshAsync(_settings, names, default);
            CredentialCache read = Create();
            await read.RefreshAsync(_settings, null, default);
            Describe(followed).ShouldBe(Describe(read), $"seed {seed}, step {step}, {string.Join(' ', names)}");
        }
    }

    [Fact]
    public async Task Everything_read_again_leaves_nothing_of_before()
    {
        CredentialCache cache = Create();
        await PutKeyAsync("k1", null, isEnabled: true);
        await PutUserAsync("ann");
        await cache.RefreshAsync(_settings, null, default);
        (cache.Find("k1") is null, cache.FindOwner("ann") is null).ShouldBe((false, false));

        await _settings.DeleteAsync("credential/k1", null, default);
        await _settings.DeleteAsync("user/ann", null, default);
        await cache.RefreshAsync(_settings, null, default);
        (cache.Find("k1"), cache.FindOwner("ann")).ShouldBe((null, null));
    }

    private static CredentialCache Create() => new(
        new RootCredentials("ROOTKEY", "rootsecret-of-16", FromEnvironment: true),
        "owner",
        "Owner",
        SecretSeal.None,
        NullLogger.Instance);

    private static string Describe(CredentialCache cache) => string.Join(
        ", ",
        Keys.Select(key => $"{key}: {cache.Find(key)?.Principal.Account}")
            .Concat(Users.Select(user => $"{user}: {cache.FindOwner(user)?.DisplayName}")));

    private async Task<string> ChangeAsync(Random random)
    {
        string key = Keys[random.Next(Keys.Length)];
        string user = Users[random.Next(Users.Length)];
        switch (random.Next(5))
        {
            case 0:
                await _settings.DeleteAsync($"user/{user}", null, default);
                return $"user/{user}";
            case 1:
                await _settings.DeleteAsync($"credential/{key}", null, default);
                return $"credential/{key}";
            case 2:
                await PutUserAsync(user);
                return $"user/{user}";
            default:
                await PutKeyAsync(key, random.Next(3) == 0 ? null : user, random.Next(4) > 0);
                return $"credential/{key}";
        }
    }

    private async Task PutUserAsync(string id)
    {
        var user = new UserRecord(id, $"The {id}", "", "111111111111", DateTimeOffset.UnixEpoch);
        await _settings.PutAsync(user.SettingName, user.ToJson(), null, default);
    }

    private async Task PutKeyAsync(string accessKey, string? user, bool isEnabled)
    {
        var record = new CredentialRecord(
            accessKey, "a-secret-of-24-characters", isEnabled, DateTimeOffset.UnixEpoch, "")
        {
            UserId = user,
        };
        await _settings.PutAsync(record.SettingName, record.ToJson(), null, default);
    }
}
