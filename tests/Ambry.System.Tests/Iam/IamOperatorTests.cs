using Amazon.Runtime;
using Amazon.S3;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Iam;

/// <summary>An operator manages IAM users of the real executable with a file and `ambryctl`.</summary>
public sealed class IamOperatorTests : IAsyncLifetime
{
    private const string Secret = "the-secret-of-a-user";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-iam-").FullName;
    private readonly AmbryProcess _ambry = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _ambry.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Users_from_files_and_imported_keys_work_at_once_and_after_a_restore()
    {
        _ambry.Variables["ANN_SECRET"] = Secret;
        await _ambry.StartAsync("--access-file", Write("access.yaml", """
            users:
              ann:
                policies: AmazonS3ReadOnlyAccess
                keys: {accessKey: ann-key, secretKeyEnv: ANN_SECRET}
            """));
        (await ListBucketsAsync("ann-key")).ShouldBe("OK");

        string second = Write("second.json", """{"name": "second", "users": {"bob": {"tags": {"team": "red"}}}}""");
        (await ControlAsync(0, "access", "plan", second))
            .ShouldBe("create user bob in root\n    + tag team=red\n1 change planned\n");
        (await ImportAsync(1, "root/bob", "bob-key")).ShouldContain("there is no user root/bob");
        await ControlAsync(0, "access", "apply", second);
        await ImportAsync(0, "root/bob", "bob-key");
        (await ImportAsync(1, "root/bob", AmbryProcess.AccessKey)).ShouldContain("already");
        (await ListBucketsAsync("bob-key")).ShouldBe("AccessDenied");
        (await ControlAsync(0, "credential", "list", "--last-used"))
            .ShouldMatch(@"root/bob +enabled +\S+Z +\S+Z +s3\b");
        (await ControlAsync(0, "access explain --user root/ann --action s3:GetObject --resource b/k".Split(' ')))
            .ShouldContain("identity-based policy arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess");
        (await ControlAsync(1, "access", "apply", Write("broken.yaml", "user: {}"))).ShouldContain("line 1");

        string backup = Path.Combine(_folder, "backup");
        await ControlAsync(0, "mapping", "backup", backup);
        await _ambry.KillAsync();
        await RestoreAsync(backup);
        await _ambry.StartAsync();

        (await ControlAsync(0, "access", "apply", second)).ShouldBe("0 changes applied\n");
        (await ListBucketsAsync("ann-key"), await ListBucketsAsync("bob-key")).ShouldBe(("OK", "AccessDenied"));
        (await ControlAsync(0, "access", "apply", Write("empty.yaml", "{}"))).ShouldContain("delete user ann");
        (await ListBucketsAsync("ann-key")).ShouldBe("InvalidAccessKeyId");
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }

    private async Task RestoreAsync(string backup)
    {
        Directory.Delete(Path.Combine(_ambry.DataFolder, "mapping"), recursive: true);
        await Programs.AmbryAsync("restore", "--data", _ambry.DataFolder, "--file", backup).ShouldExitAsync(0);
    }

    private Task<string> ImportAsync(int exitCode, string user, string key) =>
        ControlAsync(exitCode, "credential", "create", "--user", user, "--access-key", key, "--secret-key", Secret);

    private async Task<string> ControlAsync(int exitCode, params string[] words)
    {
        using var said = new StringWriter();
        var streams = new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System);
        string[] all = [.. words, "--admin", _ambry.AdminEndpoint];
        (await ControlLine.RunAsync(all, streams, default)).ShouldBe(exitCode, said.ToString());
        return said.ToString();
    }

    private async Task<string> ListBucketsAsync(string accessKey)
    {
        var config = new AmazonS3Config { ServiceURL = _ambry.Endpoint, AuthenticationRegion = AmbryProcess.Region };
        using var s3 = new AmazonS3Client(new BasicAWSCredentials(accessKey, Secret), config);
        try
        {
            return $"{(await s3.ListBucketsAsync()).HttpStatusCode}";
        }
        catch (AmazonS3Exception refused)
        {
            return refused.ErrorCode;
        }
    }
}
