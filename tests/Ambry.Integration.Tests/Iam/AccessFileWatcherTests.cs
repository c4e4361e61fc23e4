using System.Text;
using Ambry.Configuration;
using Ambry.Integration.Tests.Host;
using Ambry.Node.Credentials;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Iam;

public sealed class AccessFileWatcherTests : IDisposable
{
    private const string Ann = "users:\n  ann:\n    keys: {accessKey: ann-key, secretKeyFile: secret}\n";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-access-").FullName;
    private readonly MemorySettings _settings = new();
    private readonly RecordingLogger _logger = new();
    private readonly IamGateway _gateway;
    private readonly AccessFileWatcher _watcher;

    public AccessFileWatcherTests()
    {
        _gateway = new IamGateway(_settings);
        _watcher = new AccessFileWatcher(
            Path.Combine(_folder, "access.yaml"), _ => null, () => _gateway.Services, _logger);
        Write("secret", "the-secret-of-ann\r\n", Encoding.UTF8);
        Write("access.yaml", Ann.ReplaceLineEndings("\r\n"), Encoding.Unicode);
    }

    private string Secret => Encoding.UTF8.GetString(_gateway.Cache.Find("ann-key")!.Secret);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_changed_secret_is_applied_and_a_half_written_file_is_not()
    {
        await _watcher.OpenAsync(appliesNow: true, default);
        Secret.ShouldBe("the-secret-of-ann");
        string id = _gateway.Account.All.Single().Id;

        Write("access.yaml", "users:\n");
        await RunAsync(1);
        Write("access.yaml", Ann);
        Write("secret", "the-next-secret-of-ann");
        await RunAsync(2);

        (Secret, _gateway.Account.All.Single().Id).ShouldBe(("the-next-secret-of-ann", id));
    }

    [Fact]
    public async Task A_broken_file_is_logged_once_and_leaves_the_users()
    {
        await _watcher.OpenAsync(appliesNow: true, default);

        Write("access.yaml", "users:\n  ann:\n    groups: none");
        await RunAsync(40);

        _logger.Lines.Count(line => line.ToString().Contains("line 3: there is no group 'none'")).ShouldBe(1);
        Secret.ShouldBe("the-secret-of-ann");
    }

    [Fact]
    public async Task A_gateway_applies_the_file_once_the_metadata_store_answers()
    {
        _settings.IsDown = true;
        await _watcher.OpenAsync(appliesNow: false, default);
        await RunAsync(2);

        _settings.IsDown = false;
        await RunAsync(1);

        Secret.ShouldBe("the-secret-of-ann");
    }

    [Theory]
    [InlineData("secretKeyFile: missing", "access.yaml: line 3: ")]
    [InlineData("secretKeyEnv: AMBRY_TEST_UNSET", "line 3: the environment variable AMBRY_TEST_UNSET is not set")]
    [InlineData("secretKeyFile: .", "it is a folder")]
    [InlineData("secretKey: a, secretKeyFile: secret", "access.yaml: line 3: an item of 'keys' needs exactly one")]
    public async Task A_server_does_not_start_with_a_broken_file(string secret, string cause)
    {
        Write("access.yaml", Ann.Replace("secretKeyFile: secret", secret));

        (await Should.ThrowAsync<StartupException>(() => _watcher.OpenAsync(appliesNow: false, default)))
            .Message.ShouldContain(cause);
    }

    private void Write(string name, string text, Encoding? encoding = null) =>
        File.WriteAllText(Path.Combine(_folder, name), text, encoding ?? Encoding.ASCII);

    private async Task RunAsync(int times)
    {
        for (int i = 0; i < times; i++)
        {
            await _watcher.RunOnceAsync(default);
        }
    }
}
