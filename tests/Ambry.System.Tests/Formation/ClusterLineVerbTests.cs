using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Control;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Formation;
using Ambry.SystemTests.Cluster;

namespace Ambry.SystemTests.Formation;

/// <summary>`ambryctl` asks one machine of a cluster from URLs, whose map names no admin listener.</summary>
[Collection(OwnClusterCollection.Name)]
[Trait("Speed", "Slow")]
public sealed class ClusterLineVerbTests : IAsyncLifetime
{
    private readonly AmbryProcess[] _machines = [new(), new(), new()];
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(5));
    private readonly int _port = FreePorts.Next(NodePorts.Distance, NodePorts.Distance + 1, NodePorts.Distance + 2);

    public async Task InitializeAsync()
    {
        string[] urls = [.. _machines.Select((machine, i) => $"{UrlOf(i)}{machine.DataFolder}/data{{1...3}}")];
        foreach ((int i, AmbryProcess machine) in _machines.Index())
        {
            machine.Variables["HOME"] = machine.DataFolder;
            machine.Variables["MINIO_ROOT_USER"] = AmbryProcess.AccessKey;
            machine.Variables["MINIO_ROOT_PASSWORD"] = AmbryProcess.SecretKey;
            machine.Variables["AMBRY_ADMIN_TOKEN"] = TokenOf(i);
            machine.CommandLine =
            [
                "server", .. urls, $"--address={new Uri(UrlOf(i)).Authority}", "--segment-size=8MiB",
                $"--console-address=127.0.0.1:{machine.AdminPort}",
            ];
        }

        await Task.WhenAll(_machines.Select(machine => machine.StartAsync()));
    }

    public async Task DisposeAsync()
    {
        foreach (AmbryProcess machine in _machines)
        {
            await machine.DisposeAsync();
        }

        _limit.Dispose();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task One_machine_answers_for_all_disks_and_retires_a_disk_of_another()
    {
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(AmbryProcess.AccessKey, AmbryProcess.SecretKey),
            new AmazonS3Config { ServiceURL = UrlOf(0), ForcePathStyle = true, MaxErrorRetry = 8 });
        string disk = $"127.0.71.2:{_port + NodePorts.Distance}";
        await ControlAsync(0, "health --survives machine --wait 90");
        await s3.PutBucketAsync("kept");
        await Task.WhenAll(Enumerable.Range(1, 20).Select(i => s3.PutObjectAsync(
            new PutObjectRequest { BucketName = "kept", Key = $"{i}", ContentBody = new string('x', 20_000 * i) })));

        (await ControlAsync(0, "cluster show --status")).ShouldContain(disk);
        (await ControlAsync(0, "cluster show")).ShouldContain($"free in {_machines[1].DataFolder}/data1");
        (await ControlAsync(0, "cluster rebalance --apply")).ShouldContain("no replica needs to move");
        (await ControlAsync(1, "cluster decommission 127.0.71.2")).ShouldContain("needs 3 machines");
        (await ControlAsync(0, $"cluster decommission {disk}")).ShouldContain("Done.");

        (await ControlAsync(0, "cluster show")).ShouldNotContain(disk);
        (await ControlAsync(0, "verify cluster --content")).ShouldMatch("cluster: equal; .* 20 live blobs");
        await _machines[2].KillAsync();
        (await ControlAsync(2, "verify cluster")).ShouldContain("does not answer");
    }

    private static string TokenOf(int machine) => $"the-admin-token-of-machine-number-{machine}";

    private string UrlOf(int machine) => $"http://127.0.71.{machine + 1}:{_port}";

    private async Task<string> ControlAsync(int expectedCode, string words)
    {
        using var output = new StringWriter();
        var streams = new ControlStreams(output, output, ErrorIsTerminal: false, TimeProvider.System);
        string[] line = [.. words.Split(' '), "--admin", $"127.0.0.1:{_machines[0].AdminPort}", "--token", TokenOf(0)];
        (await ControlLine.RunAsync(line, streams, _limit.Token)).ShouldBe(expectedCode, output.ToString());
        return output.ToString();
    }
}
