using Ambry.Bench.Cluster;

namespace Ambry.Bench.Peers;

internal sealed class Garage : IPeer
{
    public string Name => "Garage";

    public string Program => "garage";

    public string VersionArgument => "--version";

    public string Durability =>
        "By default it syncs nothing. With syncs (`data_fsync`, `metadata_fsync`) it syncs content and keys.";

    public async Task<PeerProcess> StartAsync(string folder, bool isSynced, CancellationToken token)
    {
        int port = LocalCluster.FreePort();
        string peers = $"127.0.0.1:{LocalCluster.FreePort()}";
        string syncs = isSynced ? "true" : "false";
        await File.WriteAllTextAsync(
            ConfigurationOf(folder),
            $"""
            metadata_dir = "{folder}/meta"
            data_dir = "{folder}/data"
            replication_factor = 1
            data_fsync = {syncs}
            metadata_fsync = {syncs}
            rpc_bind_addr = "{peers}"
            rpc_public_addr = "{peers}"
            rpc_secret = "{PeerProcess.SecretKey}"

            [s3_api]
            s3_region = "{PeerProcess.Region}"
            api_bind_addr = "127.0.0.1:{port}"
            """,
            token);

        // It would log every request, which the other servers do not.
        return new PeerProcess(folder, port, [Program, "-c", ConfigurationOf(folder), "server"], ("RUST_LOG", "warn"));
    }

    public async Task PrepareAsync(PeerProcess server, string folder, bool isSynced, CancellationToken token)
    {
        Task<string> RunAsync(params string[] arguments) =>
            PeerProcess.RunAsync([Program, "-c", ConfigurationOf(folder), .. arguments], token);

        await server.RetryAsync(() => RunAsync("status"), token);
        string node = (await RunAsync("node", "id", "-q")).Split('@')[0];
        await RunAsync("layout", "assign", "-z", "one", "-c", "100G", node);
        await RunAsync("layout", "apply", "--version", "1");
        await RunAsync("key", "import", "--yes", PeerProcess.AccessKey, PeerProcess.SecretKey);
        await RunAsync("key", "allow", "--create-bucket", PeerProcess.AccessKey);
        await server.CreateBucketAsync(token);
    }

    private static string ConfigurationOf(string folder) => Path.Combine(folder, "garage.toml");
}
