namespace Ambry.Integration.Tests.Support;

/// <summary>`ambry dev` on reserved loopback ports. Dispose ends it, and removes a folder that it made.</summary>
public abstract class TestServer(string? dataFolder) : IAsyncDisposable
{
    public const string AccessKey = "integration-access";
    public const string SecretKey = "integration-secret-key";
    public const string Region = "us-east-1";
    public const string Domain = "s3.localhost";

    private readonly bool _ownsFolder = dataFolder is null;

    public string DataFolder { get; } = dataFolder ?? Directory.CreateTempSubdirectory("ambry-it-").FullName;

    public int Port { get; } = FreePorts.Next();

    public int AdminPort { get; } = FreePorts.Next();

    public string Endpoint => $"http://127.0.0.1:{Port}";

    public string AdminEndpoint => $"http://127.0.0.1:{AdminPort}";

    /// <summary>Variables of the environment that the server gets besides its own.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    protected string[] DevWords =>
    [
        "dev", "--data", DataFolder, "--listen", $"127.0.0.1:{Port}", "--admin", $"127.0.0.1:{AdminPort}",
        "--domain", Domain,
    ];

    /// <summary>Returns when the server is ready.</summary>
    public abstract Task StartAsync(params string[] moreWords);

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        if (_ownsFolder)
        {
            Directory.Delete(DataFolder, recursive: true);
        }
    }

    /// <summary>Ends the server if it runs.</summary>
    protected abstract Task EndAsync();
}
