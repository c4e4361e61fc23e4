using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Identity.Secrets;
using Ambry.Node.Credentials;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class RootCredentialsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-keys-").FullName;
    private readonly FileDisk _disk;

    public RootCredentialsTests() => _disk = new FileDisk(_folder);

    private string KeptFile => Path.Combine(_folder, RootCredentials.FileName);

    public void Dispose()
    {
        _disk.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_pair_is_made_once_and_kept_for_the_owner_alone()
    {
        var made = await LoadAsync();
        made.AccessKey.ShouldMatch("^AMBRY[A-Z2-7]{15}$");
        made.SecretKey.ShouldMatch("^[A-Za-z0-9]{40}$");
        made.FromEnvironment.ShouldBeFalse();
        made.IsNew.ShouldBeTrue();
        (await LoadAsync()).ShouldBe(made with { IsNew = false });
        if (!OperatingSystem.IsWindows())
        {
            File.GetUnixFileMode(KeptFile).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        made.ToString().ShouldNotContain(made.SecretKey);
    }

    [Fact]
    public async Task The_environment_comes_first_and_is_not_kept()
    {
        var made = await LoadAsync();
        var given = await LoadAsync("access", "secret-of-mine");
        given.ShouldBe(new RootCredentials("access", "secret-of-mine", FromEnvironment: true));
        (await LoadAsync()).ShouldBe(made with { IsNew = false });
        (await LoadAsync("access\n", "secret-of-mine\r\n")).ShouldBe(given, "a line end is nobody's secret");
    }

    [Fact]
    public async Task Former_keys_are_taken_too_from_the_environment_and_from_the_file()
    {
        var given = await RootCredentials.LoadAsync(
            _disk,
            name => name switch
            {
                RootCredentials.AccessKeyVariable => "new-key",
                RootCredentials.SecretKeyVariable => "secret-of-the-new-key",
                RootCredentials.FormerAccessKeyVariable => "old-key",
                _ => "secret-of-the-old-key",
            },
            CancellationToken.None);
        given.Former.ShouldBe([KeyValuePair.Create("old-key", "secret-of-the-old-key")]);

        await File.WriteAllTextAsync(
            KeptFile,
            """{"accessKey": "new", "secretKey": "secret-of-new", "former": {"old": "secret-of-old"}}""");
        var kept = await LoadAsync();
        (kept.AccessKey, kept.SecretKey).ShouldBe(("new", "secret-of-new"));
        kept.Former.ShouldBe([KeyValuePair.Create("old", "secret-of-old")]);
    }

    [Fact]
    public async Task A_changed_file_is_taken_over_and_a_spoilt_one_changes_nothing()
    {
        RootCredentials made = await LoadAsync();
        var cache = new CredentialCache(made, "owner", "Owner", SecretSeal.None, NullLogger.Instance);
        var file = new RootKeyFile(_disk, cache, NullLogger.Instance);
        await file.RunOnceAsync(default);
        (await file.RunOnceAsync(default)).ShouldBe(0);
        cache.Find(made.AccessKey).ShouldNotBeNull();

        string next = $$"""{"former": {"{{made.AccessKey}}": "{{made.SecretKey}}"}, """;
        await File.WriteAllTextAsync(KeptFile, next);
        await file.RunOnceAsync(default);
        cache.Find(made.AccessKey).ShouldNotBeNull("half a file is none");
        var status = new WorkerStatus("root keys", TimeProvider.System);
        using (status.BeginRun())
        {
            await file.RunOnceAsync(default);
        }

        status.ToReport().IsFailing.ShouldBeTrue("the file is still spoilt");

        await File.WriteAllTextAsync(KeptFile, next + "\"accessKey\": \"next\", \"secretKey\": \"secret-of-next\"}");
        (await file.RunOnceAsync(default)).ShouldBe(1);
        cache.Find(made.AccessKey).ShouldNotBeNull();
        cache.Find("next").ShouldNotBeNull();

        await File.WriteAllTextAsync(KeptFile, """{"accessKey": "next", "secretKey": "secret-of-next"}""");
        await file.RunOnceAsync(default);
        cache.Find(made.AccessKey).ShouldBeNull();
        cache.Find("next").ShouldNotBeNull();
    }

    [Theory]
    [InlineData("access", null)]
    [InlineData(null, "secret-of-mine")]
    [InlineData("access", "")]
    [InlineData("ab", "secret-of-mine")]
    [InlineData("access", "short")]
    public async Task Half_a_pair_or_a_short_one_stops_the_start(string? access, string? secret)
    {
        var fault = await Should.ThrowAsync<StartupException>(() => LoadAsync(access, secret));
        fault.Message.ShouldContain(RootCredentials.SecretKeyVariable);
        File.Exists(KeptFile).ShouldBeFalse();
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("{\"accessKey\": \"a\"}")]
    [InlineData("{\"accessKey\": 1, \"secretKey\": 2}")]
    [InlineData("{\"accessKey\": null, \"secretKey\": null}")]
    [InlineData("{\"accessKey\": \"\", \"secretKey\": \"\"}")]
    [InlineData("{\"accessKey\": \"key\", \"secretKey\": \"long-enough\", \"former\": {\"old\": \"\"}}")]
    public async Task A_file_that_does_not_hold_stops_the_start_and_stays(string content)
    {
        await File.WriteAllTextAsync(KeptFile, content);
        var fault = await Should.ThrowAsync<StartupException>(() => LoadAsync());
        fault.Message.ShouldContain(RootCredentials.FileName);
        fault.Message.ShouldNotContain("\n");
        (await File.ReadAllTextAsync(KeptFile)).ShouldBe(content);
    }

    private Task<RootCredentials> LoadAsync(string? access = null, string? secret = null) => RootCredentials.LoadAsync(
        _disk,
        name => name switch
        {
            RootCredentials.AccessKeyVariable => access,
            RootCredentials.SecretKeyVariable => secret,
            RootCredentials.FormerAccessKeyVariable or RootCredentials.FormerSecretKeyVariable => null,
            _ => throw new ArgumentException($"Nobody should ask for {name}."),
        },
        CancellationToken.None);
}
