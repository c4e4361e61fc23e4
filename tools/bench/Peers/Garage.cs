using Ambry.Bench.Cluster;

namespace Ambry.Bench.Peers;

internal sealed class Garage(int copies = 1) : IPeer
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
            replication_factor = {copies}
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
        await ConnectAsync([(server, folder)], token);
        await server.CreateBucketAsync(token);
    }

    /// <summary>Makes a cluster of started nodes, each in a zone of its own, that accepts the keys.</summary>
    public async Task ConnectAsync(IReadOnlyList<(PeerProcess Server, string Folder)> nodes, CancellationToken token)
    {
        Task<string> RunAsync(string folder, params string[] arguments) =>
            PeerProcess.RunAsync([Program, "-c", ConfigurationOf(folder), .. arguments], token);

        string first = nodes[0].Folder;
        foreach (var (server, folder) in nodes)
        {
            await server.RetryAsync(() => RunAsync(folder, "status"), token);
            string address = (await RunAsync(folder, "node", "id", "-q")).Trim();
            string id = address.Split('@')[0];
            if (folder != first)
            {
                await RunAsync(first, "node", "connect", address);
            }

            await server.RetryAsync(() => RunAsync(first, "layout", "assign", "-z", id[..8], "-c", "100G", id), token);
        }

        await RunAsync(first, "layout", "apply", "--version", "1");
        await RunAsync(first, "key", "import", "--yes", PeerProcess.AccessKey, PeerProcess.SecretKey);
        await RunAsync(first, "key", "allow", "--create-bucket", PeerProcess.AccessKey);
    }

    private static string ConfigurationOf(string folder) => Path.Combine(folder, "garage.toml");
}
