using Ambry.Bench.Cluster;

namespace Ambry.Bench.Peers;

internal sealed class SeaweedFs : IPeer
{
    private readonly Dictionary<string, string> _masterOfFolder = [];

    public string Name => "SeaweedFS";

    public string Program => "weed";

    public string VersionArgument => "version";

    public string Durability =>
        "By default it syncs nothing. With syncs (`fs.configure -fsync`) it syncs content, but not the filer's keys.";

    public Task<PeerProcess> StartAsync(string folder, bool isSynced, CancellationToken token)
    {
        string[] services = ["master", "volume", "filer", "s3"];
        var ports = services.ToDictionary(
            name => name, _ => (Http: LocalCluster.FreePort(), Grpc: LocalCluster.FreePort()));
        _masterOfFolder[folder] = $"127.0.0.1:{ports["master"].Http}.{ports["master"].Grpc}";
        return Task.FromResult(new PeerProcess(
            folder,
            ports["s3"].Http,
            [
                Program, "server", $"-dir={folder}", "-ip=127.0.0.1", "-s3", "-s3.port.iceberg=0", "-volume.max=100",
                "-master.volumeSizeLimitMB=1024", "-master.telemetry=false",
                .. ports.Select(port => $"-{port.Key}.port={port.Value.Http}"),
                .. ports.Select(port => $"-{port.Key}.port.grpc={port.Value.Grpc}"),
            ],
            ("AWS_ACCESS_KEY_ID", PeerProcess.AccessKey),
            ("AWS_SECRET_ACCESS_KEY", PeerProcess.SecretKey)));
    }

    public async Task PrepareAsync(PeerProcess server, string folder, bool isSynced, CancellationToken token)
    {
        await server.CreateBucketAsync(token);
        if (isSynced)
        {
            string output = await PeerProcess.RunAsync(
                [Program, "shell", $"-master={_masterOfFolder[folder]}"],
                token,
                "fs.configure -locationPrefix=/buckets/ -fsync -apply\n");
            if (!output.Replace(" ", "", StringComparison.Ordinal).Contains("\"fsync\":true", StringComparison.Ordinal))
            {
                throw new InvalidOperationException($"SeaweedFS did not turn syncs on: {output}");
            }
        }
    }
}
