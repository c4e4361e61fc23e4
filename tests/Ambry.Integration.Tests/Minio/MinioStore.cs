using Ambry.Integration.Tests.Support;
using Ambry.Mc;

namespace Ambry.Integration.Tests.Minio;

/// <summary>`ambry server DIR` in a region of its own, with the image's `mc`. The alias "s3" is the root.</summary>
public sealed class MinioStore : IAsyncLifetime
{
    private readonly Dictionary<string, string> _variables = [];

    public AmbryProcess Ambry { get; } = new();

    /// <summary>The home of `mc`, and the place for its files.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("ambry-mc-").FullName;

    /// <summary>The standard input of each line.</summary>
    public byte[] Content { get; set; } = [];

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(PathOf("access.yaml"), """
            users:
              boss:
                policies: [AdministratorAccess]
                keys: [{accessKey: boss, secretKey: the-secret-of-boss}]
              reader:
                policies: [readonly]
                keys: [{accessKey: reader, secretKey: the-secret-of-reader}]
            """);
        Ambry.Variables["HOME"] = _variables["HOME"] = Folder;
        Ambry.Variables["MINIO_ROOT_USER"] = AmbryProcess.AccessKey;
        Ambry.Variables["MINIO_ROOT_PASSWORD"] = AmbryProcess.SecretKey;
        Ambry.Variables["MINIO_REGION"] = "eu-west-3";
        Ambry.Variables["AMBRY_ADDRESS_FILE"] = _variables["AMBRY_ADDRESS_FILE"] = PathOf("address");
        Ambry.CommandLine =
        [
            "server", Ambry.DataFolder, "--segment-size=8MiB", $"--address=127.0.0.1:{Ambry.Port}",
            $"--console-address=127.0.0.1:{Ambry.AdminPort}", "--access-file", PathOf("access.yaml"),
        ];
        await Ambry.StartAsync();
        await SucceedAsync($"alias set s3 {Ambry.Endpoint} {AmbryProcess.AccessKey} {AmbryProcess.SecretKey}");
    }

    public async Task DisposeAsync()
    {
        await Ambry.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    public string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Adds an alias with the name of the access key.</summary>
    public void AddAlias(string accessKey, string secretKey) =>
        _variables[$"MC_HOST_{accessKey}"] = Ambry.Endpoint.Replace("//", $"//{accessKey}:{secretKey}@");

    /// <summary>Runs each line, in which "~" is <see cref="Folder"/>, and returns the last output.</summary>
    public async Task<string> SucceedAsync(params string[] lines)
    {
        string output = "";
        foreach (string line in lines)
        {
            (int code, output) = await RunAsync(line);
            code.ShouldBe(0, $"{line}: {output}");
        }

        return output;
    }

    public async Task FailAsync(string line, string message)
    {
        (int code, string output) = await RunAsync(line);
        code.ShouldBe(1, $"{line}: {output}");
        output.ShouldContain(message);
    }

    private async Task<(int Code, string Output)> RunAsync(string line)
    {
        await using var output = new StringWriter();
        string[] words = [.. line.Split(' ').Select(word => word.Replace("~", Folder, StringComparison.Ordinal))];
        var terminal = new Terminal(output, output, _variables.GetValueOrDefault);
        int code = await Mc.CommandLine.RunAsync(words, terminal with { Content = new MemoryStream(Content) });
        return (code, output.ToString());
    }
}
