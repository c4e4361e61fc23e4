using System.CommandLine;
using System.Net;
using System.Text;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

public sealed class SettingsLayersTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-layers-").FullName;
    private readonly Dictionary<string, string> _variables = [];

    private string ConfigFile => Path.Combine(_folder, "ambry.json");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_flag_overrides_a_variable_and_that_overrides_the_file()
    {
        _variables["AMBRY_S3_REGION"] = " variable\n";
        _variables["AMBRY_S3_DOMAINS"] = "variable";
        _variables["AMBRY_DRAIN_LIMIT"] = "";

        SettingsReader settings = await ReadAsync(
            """{"s3": {"region": "file", "domains": ["file"]}, "drainLimit": "5s", "hardDelete": true}""",
            "dev --domain a --domains b,c --hard-delete false");

        string[] expected =
        [
            "s3.domains = a, b, c (--domains)", "s3.region = variable (AMBRY_S3_REGION)", "drainLimit = 5s",
            "hardDelete = false (--hard-delete)", "metadata.shards = 4 (by default)",
        ];
        expected.ShouldBeSubsetOf(SettingsReport.Lines(settings));
    }

    [Fact]
    public async Task A_relative_path_starts_at_the_file_or_else_at_the_working_directory()
    {
        _variables["AMBRY_S3_TLS_KEY"] = "key.pem";

        ServerOptions options = await OptionsAsync("""{"s3Tls": {"certificate": "c.pem"}}""", "dev");

        options.S3!.Tls.ShouldBe(new TlsFiles(Path.Combine(_folder, "c.pem"), Path.GetFullPath("key.pem")));
        options.Identity.Tls.ShouldBe(options.S3.Tls);
    }

    [Fact]
    public async Task Each_error_names_its_layer_and_no_secret()
    {
        _variables["AMBRY_SCRUB_RATE"] = "fast";
        _variables["AMBRY_ADMIN_TOKENS"] = """[{"name": "a", "token": "hidden""";

        SettingsReader settings = await ReadAsync("{\n\"drainLimit\": 5}", "dev --tls-key k");

        ServerOptionsReader.Read(settings).Faults.ShouldBe(
        [
            $"{ConfigFile}: drainLimit: must be a duration such as \"30s\", 1s to 1h; found 5 (line 2)",
            "adminTokens: is not JSON: it ends too early; a closing quote or bracket is missing (line 1, column 34) "
            + "(AMBRY_ADMIN_TOKENS)",
            "scrubRate: must be a number of bytes such as \"64MiB\", at least 0 (AMBRY_SCRUB_RATE)",
            "--tls-certificate and --tls-key need each other.",
        ]);
    }

    [Fact]
    public async Task Service_links_and_unknown_variables_are_ignored()
    {
        _variables["AMBRY_NODE_PORT"] = _variables["AMBRY_PORT"] = "tcp://192.0.2.1:6001";
        _variables["AMBRY_SERVICE_HOST"] = "192.0.2.1";

        ServerOptions options = await OptionsAsync(
            """{"node": {"host": "n", "port": 7}, "dataCenter": 1, "dataDir": "d", "admin": "localhost:1"}""",
            "server --roles data");

        options.Node!.Value.Port.ShouldBe(7);
    }

    [Theory]
    [InlineData("--lifecycle-rate 2147483647", """{"s3.lifecycleRate": 2147483647}""")]
    [InlineData("--deleted-retention 36500d", """{"deletedRetention": "36500d"}""")]
    [InlineData("--deleted-retention-min 36500d", """{"deletedRetentionMin": "36500d"}""")]
    [InlineData("--old-url-life-max 36500d", """{"s3.oldUrlLifeMax": "36500d"}""")]
    [InlineData("--abandoned-uploads-after 36500d", """{"s3.abandonedUploadsAfter": "36500d"}""")]
    [InlineData("--durability 2", """{"durability": 2}""")]
    [InlineData("--metadata-cache 1MiB --name-cache 2MiB --region  --domain ", "{}")]
    public async Task What_a_flag_accepted_it_and_its_key_accept(string flags, string file) =>
        ServerOptionsReader.Read(await ReadAsync(file, $"dev {flags}")).Faults.ShouldBeEmpty();

    [Fact]
    public async Task Minios_settings_lie_between_the_file_and_the_own_ones_of_their_layer()
    {
        _variables["MINIO_REGION"] = _variables["MINIO_DOMAIN"] = "minio";
        _variables["AMBRY_S3_DOMAINS"] = "own";
        _variables["AMBRY_S3_LISTEN"] = "127.0.0.1:1";

        ServerOptions options = await OptionsAsync(
            """{"s3": {"region": "file", "corsOrigins": []}, "dataDir": "other"}""",
            $"server {_folder} --address :7000");

        (options.DataFolder, options.S3!.Listen.Port, options.Admin.Port).ShouldBe((_folder, 7000, 7001));
        (options.S3.Gateway.Region, options.S3.Gateway.Domains.Single()).ShouldBe(("minio", "own"));
        options.S3.Gateway.Cors.AllowedOrigins.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_region_in_the_file_is_the_only_one_that_minios_mode_accepts() =>
        (await OptionsAsync("""{"s3.region": "us-east-1"}""", $"server {_folder}"))
            .S3!.Gateway.Signatures.AcceptsAnyRegion.ShouldBeFalse();

    [Theory]
    [InlineData("--region", false)]
    [InlineData("--domain", false)]
    [InlineData("--cors-origin", false)]
    [InlineData("--deleted-retention", true)]
    [InlineData("--durability", true)]
    [InlineData("--listen", true)]
    [InlineData("--data", true)]
    public void An_empty_flag_means_the_default_only_where_it_is_harmless(string flag, bool isRefused) =>
        (CommandLine.Parse(["dev", flag, ""]).Error is not null).ShouldBe(isRefused);

    [Fact]
    public async Task A_single_server_runs_with_a_file_from_windows_and_with_variables()
    {
        const string Reader = "the-token-of-the-reader";
        int port = FreePorts.Next();
        string file = $$"""
            // Only a cluster had these keys.
            { "handle": { "listen": "127.0.0.1:{{port}}" }, "metadata": { "shards": 1 }, "durability": "EACH",
              "adminTokens": [{ "name": "reader", "may": "read", "token": "{{Reader}}" }], }
            """;
        await File.WriteAllTextAsync(ConfigFile, file.ReplaceLineEndings("\r\n"), Encoding.UTF8);
        await using var ambry = new AmbryProcess
        {
            Variables = { ["AMBRY_ADMIN_TOKEN"] = "0123456789abcdef", ["AMBRY_METADATA_BUCKETS_PER_OWNER"] = "1" },
        };

        await ambry.StartAsync("--config", ConfigFile, "--segment-size", "8MiB");

        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/first")).Status.ShouldBe(200);
        (await client.SendAsync("PUT", "/second")).Code.ShouldBe("TooManyBuckets");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Add("x-ambry-service-id", "test");
        http.DefaultRequestHeaders.Add("x-ambry-content-type", "text/plain");
        using var posted = await http.PostAsync($"http://127.0.0.1:{port}/", new StringContent("blob"));
        posted.StatusCode.ShouldBe(HttpStatusCode.Created, await posted.Content.ReadAsStringAsync());
        (await http.GetAsync($"{ambry.AdminEndpoint}/users")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        http.DefaultRequestHeaders.Add("Authorization", $"Bearer {Reader}");
        (await http.GetAsync($"{ambry.AdminEndpoint}/users")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    private async Task<ServerOptions> OptionsAsync(string file, string line) =>
        ServerOptionsReader.Read(await ReadAsync(file, line)).Require();

    private async Task<SettingsReader> ReadAsync(string file, string line)
    {
        await File.WriteAllTextAsync(ConfigFile, file);
        string[] words = [.. line.Split(' '), "--config", ConfigFile];
        (ParseResult parsed, string? error) = CommandLine.Parse(words);
        error.ShouldBeNull();
        var mode = words[0] == "dev" ? ServerMode.Dev : words[1] == _folder ? ServerMode.Minio : ServerMode.Cluster;
        return await ServerStart.ReadAsync(mode, parsed, _variables, default);
    }
}
