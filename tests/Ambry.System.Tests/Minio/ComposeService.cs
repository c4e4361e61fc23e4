using System.Diagnostics;
using Amazon.Runtime;
using Amazon.S3;
using Ambry.Integration.Tests.Support;
using YamlDotNet.RepresentationModel;

namespace Ambry.SystemTests.Minio;

/// <summary>
/// Runs the service of compose.yml by its command and variables. Like a container engine, it maps only the volume and
/// the ports: to a temporary folder and to the loopback.
/// </summary>
public sealed class ComposeService : IAsyncLifetime
{
    public const string Key = "minioadmin";

    private readonly YamlNode _service = Load();

    public AmbryProcess Ambry { get; } = new();

    public HttpClient Http { get; } = new();

    public AmazonS3Client Connect(string region = "us-east-1") => new(
        new BasicAWSCredentials(Key, Key),
        new AmazonS3Config
        {
            ServiceURL = Ambry.Endpoint,
            AuthenticationRegion = region,
            ForcePathStyle = true,
            MaxErrorRetry = 0,
        });

    public async Task InitializeAsync()
    {
        Ambry.CommandLine = [.. _service["command"].ToString().Split(' ').Select(word => Map(word.Trim('"')))];
        foreach ((YamlNode name, YamlNode value) in (YamlMappingNode)_service["environment"])
        {
            Ambry.Variables[name.ToString()] = value.ToString();
        }

        Ambry.Variables["HOME"] = Ambry.DataFolder;
        Http.BaseAddress = new Uri(Ambry.Endpoint);
        await Ambry.StartAsync();
    }

    /// <summary>Returns the exit code of the service's health check.</summary>
    public async Task<int> CheckHealthAsync()
    {
        string[] words = [.. ((YamlSequenceNode)_service["healthcheck"]["test"]).Select(word => Map(word.ToString()))];
        var start = new ProcessStartInfo(words[1], words[2..]) { RedirectStandardError = true };
        using var check = Process.Start(start)!;
        await check.WaitForExitAsync();
        return check.ExitCode;
    }

    public async Task DisposeAsync()
    {
        Http.Dispose();
        await Ambry.DisposeAsync();
    }

    private static YamlNode Load()
    {
        var yaml = new YamlStream();
        using var file = new StreamReader(Path.Combine(AppContext.BaseDirectory, "Minio", "compose.yml"));
        yaml.Load(file);
        return yaml.Documents[0].RootNode["services"]["storage"];
    }

    private string Map(string word) => word switch
    {
        "/data" => Ambry.DataFolder,
        ":9000" => $"127.0.0.1:{Ambry.Port}",
        ":9001" => $"127.0.0.1:{Ambry.AdminPort}",
        _ => word.Replace("localhost:9000", $"127.0.0.1:{Ambry.Port}", StringComparison.Ordinal),
    };
}
