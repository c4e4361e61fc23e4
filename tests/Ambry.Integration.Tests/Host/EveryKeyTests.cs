using System.Collections;
using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Serving;

namespace Ambry.Integration.Tests.Host;

/// <summary>Walks every declared key through every layer and mode.</summary>
public sealed class EveryKeyTests : IDisposable
{
    private const string Text = "/a/text/that/is/long/enough/for/a/key";

    /// <summary>The reader loads this file.</summary>
    private static readonly Lazy<string> Authority = new(() =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=sample", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(99));
        string path = Path.Combine(AppContext.BaseDirectory, "sample-authority.pem");
        File.WriteAllText(path, certificate.ExportCertificatePem());
        return path;
    });

    /// <summary>Has every key that another needs beside it.</summary>
    private const string Base = """
        {
          "roles": ["data", "gateway", "metadata"], "node.host": "n1", "node.port": 6001, "dataCenter": 1,
          "metadata.members": [], "clusterSecret.file": "/s", "dataDir": "/no/store", "admin": "127.0.0.1:1",
          "s3.listen": "127.0.0.1:2", "iam.listen": "127.0.0.1:3", "handle.listen": "127.0.0.1:4",
          "adminTls.certificate": "/c", "adminTls.key": "/k", "s3Tls.certificate": "/c", "s3Tls.key": "/k",
          "iamTls.certificate": "/c", "iamTls.key": "/k", "handleTls.certificate": "/c", "handleTls.key": "/k",
          "website.listen": "127.0.0.1:6", "websiteTls.certificate": "/c", "websiteTls.key": "/k",
          "peerTls.certificate": "/c", "peerTls.key": "/k", "peerTls.authority": "/a",
          "consoleOidc.issuer": "https://sso", "consoleOidc.clientId": "c", "consoleOidc.roles": ["r"],
          "scan.scanners": ["a=clamd://a", "b=clamd://b"], "handle.scanner": "a",
          "outbound.proxy": "http://base:3128",
          "ldap.servers": ["dc"], "ldap.bindDn": "cn=a", "ldap.userBase": "o=a", "ldap.userFilter": "(uid=%s)",
          "ldap.groupBase": "o=a", "ldap.groupFilter": "(member=%d)",
          "oidc.providers": [{"configUrl": "https://sso/c", "clientId": "a"}],
          "vault.address": "https://vault", "vault.tokenFile": "/t", "site.listen": "127.0.0.1:5"
        }
        """;

    /// <summary>For the keys that refuse the usual sample of their type.</summary>
    private static readonly JsonNode Samples = JsonNode.Parse("""
        {
          "roles": ["gateway", "metadata"], "metadata.members": ["n1:6001", "[::1]:6001"],
          "adminTokens": [{"name": "ops", "may": "operate", "file": "/tokens"}],
          "routes": [{"to": "a:1", "via": "b:2"}, {"to": "c:1", "via": "d:2"}],
          "handle.accounts": [{"name": "photos", "id": 7, "containers": [{"name": "public", "id": 1}]}],
          "s3.trustedProxies": ["10.0.0.0/8", "::1"], "oidc.privateOrigins": ["http://dex:5556"],
          "outbound.proxy": "http://proxy:3128", "oidc.keyLife": "30d",
          "oidc.providers": [{"configUrl": "https://sso/c", "clientId": "b", "rolePolicy": ["readonly"]}],
          "console.url": "https://other/ui", "console.s3Url": "https://other", "console.sessionLife": "2h",
          "console.gateways": ["https://other"],
          "consoleOidc.issuer": "https://other", "router.codeFrom": "1MiB", "parity": 3, "feed.retention": "2h",
          "scan.scanners": ["a=clamd:///run/a", "c=icap://c/av"], "handle.scanner": "b",
          "ldap.servers": ["dc1", "dc2:636"], "ldap.userBase": "ou=b,o=b;o=c", "ldap.userFilter": "(cn=%s)",
          "ldap.groupBase": "o=b", "ldap.groupFilter": "(memberUid=%s)",
          "scan.eicarRequired": ["a"], "scan.eicarExempt": ["b"], "joinFrom": ["10.0.0.0/8"],
          "vault.address": "https://other", "handle.publicUrl": "https://other", "handle.chunkTtl": "2h"
        }
        """)!;

    private static readonly SettingsKey[] OfSets =
    [
        DiskSetOptions.ParityKey, TierSettings.FastKey, TierSettings.RateKey, TierSettings.AfterKey,
        TierSettings.FastMajorityKey,
    ];

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void No_two_keys_share_a_name_a_variable_or_a_flag()
    {
        string[] taken =
        [
            RootCredentials.AccessKeyVariable, RootCredentials.SecretKeyVariable, ClusterSecretSettings.Variable,
            "AMBRY_KEY_RING", "AMBRY_ARGS", "AMBRY_DIRECT_SEND", "AMBRY_PORT", "AMBRY_S3_PORT",
        ];

        ServerSettings.All.SelectMany(key => key.Flags.Append(key.Name).Append(key.Variable)).Concat(taken)
            .ShouldBeUnique();
    }

    [Theory]
    [InlineData("Cluster")]
    [InlineData("Dev")]
    [InlineData("Minio")]
    public async Task Each_layer_changes_the_options_alike(string name)
    {
        var mode = Enum.Parse<ServerMode>(name);
        string usual = (await ReadAsync(mode, null, SettingsLayer.Default)).Options.ShouldNotBeNull();
        foreach (SettingsKey key in ServerSettings.All.Where(key => Applies(key, mode) && !OfSets.Contains(key)))
        {
            var read = await ReadAsync(mode, key, SettingsLayer.File);

            read.Messages.ShouldBeEmpty(key.Name);
            read.Options.ShouldNotBe(usual, key.Name);
            (await ReadAsync(mode, key, SettingsLayer.Variable)).Options.ShouldBe(read.Options, key.Variable);
            (await ReadAsync(mode, key, SettingsLayer.Flag)).Options.ShouldBe(read.Options, key.Flag);
        }
    }

    [Fact]
    public async Task Each_layer_sets_the_keys_that_one_folder_cannot_use()
    {
        SettingsLayer[] layers = [SettingsLayer.File, SettingsLayer.Variable, SettingsLayer.Flag];
        foreach ((SettingsLayer layer, SettingsKey key) in layers.SelectMany(_ => OfSets, ValueTuple.Create))
        {
            (await ReadAsync(ServerMode.Minio, key, layer)).Messages.ShouldHaveSingleItem()
                .ShouldEndWith("has no effect: it needs several folders.");
        }
    }

    [Theory]
    [InlineData("Dev")]
    [InlineData("Minio")]
    public async Task A_single_server_names_each_key_of_a_cluster(string name)
    {
        const string Cause = "applies only to a process of a cluster";
        var mode = Enum.Parse<ServerMode>(name);
        string usual = (await ReadAsync(mode, null, SettingsLayer.Default)).Options.ShouldNotBeNull();
        foreach (SettingsKey key in ServerSettings.All.Where(key => !NodePlan.OneDisk.Takes(key)))
        {
            var file = await ReadAsync(mode, key, SettingsLayer.File);
            var variable = await ReadAsync(mode, key, SettingsLayer.Variable);
            var flag = await ReadAsync(mode, key, SettingsLayer.Flag);

            (file.Options, variable.Options, flag.Options).ShouldBe((null, usual, null), key.Name);
            file.Messages.ShouldHaveSingleItem().ShouldStartWith($"{_file}: {key.Name}: {Cause}");
            variable.Messages.ShouldHaveSingleItem().ShouldStartWith($"{key.Variable} has no effect: it {Cause}");
            flag.Messages.ShouldHaveSingleItem().ShouldStartWith($"{key.Flag}: {Cause}");
        }
    }

    private static bool Applies(SettingsKey key, ServerMode mode) =>
        mode == ServerMode.Cluster || NodePlan.OneDisk.Takes(key);

    private static JsonNode SampleOf(SettingsKey key) => Samples[key.Name]?.DeepClone() ?? key.Type switch
    {
        _ when key.Name == "outbound.authorities" => new JsonArray(Authority.Value),
        "text" => Text,
        "list of texts" => new JsonArray(Text, Text + "2"),
        "number" => 7,
        "bytes" => "33MiB",
        "duration" => "17s",
        "HOST:PORT" => "127.0.0.1:7777",
        "true or false" => key.Default == "false",
        "word" => (JsonNode)key.Range.Split(", ").Last(word => key.Default != $"\"{word}\""),
        _ => throw new InvalidOperationException($"Add a sample for {key.Name}."),
    };

    /// <summary>Every value in the options, also those that a record does not print.</summary>
    private static string Describe(object? value) => value switch
    {
        null or Delegate => "",
        string or Enum => $"{value}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object>().Select(Describe))}]",
        _ when !value.GetType().Namespace!.StartsWith("Ambry", StringComparison.Ordinal) => $"{value}",
        _ => string.Join(' ', value.GetType().GetProperties()
            .Where(property => property is { CanWrite: true, GetMethod.IsStatic: false })
            .Select(property => $"{property.Name}({Describe(property.GetValue(value))})")),
    };

    /// <summary>Reads the base file, with the key's sample in one layer.</summary>
    private async Task<(string? Options, string[] Messages)> ReadAsync(
        ServerMode mode, SettingsKey? key, SettingsLayer layer)
    {
        JsonObject file = JsonNode.Parse(Base)!.AsObject();
        ServerSettings.All.Where(other => !Applies(other, mode)).ToList().ForEach(other => file.Remove(other.Name));
        var variables = new Dictionary<string, string> { ["AMBRY_ACCESS_KEY"] = "root" };
        List<string> words = [mode == ServerMode.Dev ? "dev" : "server", "--config", _file];
        JsonNode? sample = key is null ? null : SampleOf(key);
        JsonNode?[] items = sample is JsonArray list ? [.. list] : [sample];
        switch (layer)
        {
            case SettingsLayer.File:
                file[key!.Name] = sample;
                break;
            case SettingsLayer.Variable:
                variables[key!.Variable] = items[0] is JsonObject ? $"{sample}" : string.Join<JsonNode?>(", ", items);
                break;
            case SettingsLayer.Flag:
                words.AddRange(items.SelectMany(item => (string[])[key!.Flag, $"{item}"]));
                break;
            default:
                break;
        }

        await File.WriteAllTextAsync(_file, file.ToJsonString());
        (ParseResult parsed, string? error) = CommandLine.Parse([.. words]);
        if (error is not null)
        {
            return (null, [error]);
        }

        SettingsReader settings = await ServerStart.ReadAsync(mode, parsed, variables, default);
        ServerOptions? options = ServerOptionsReader.Read(settings).Options;
        return (options is null ? null : Describe(options), [.. settings.Faults, .. settings.Warnings]);
    }
}
