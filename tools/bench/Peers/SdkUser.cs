using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>Prepares Ambry or MinIO for requests as applications send them. Needs MinIO's client `mc`.</summary>
internal static class SdkUser
{
    private const string Name = "application";
    private const string Secret = "secret-of-the-application";

    /// <summary>Returns the loads of a case, sent by an IAM user to a versioned bucket.</summary>
    public static async Task<PairedLoads> PrepareAsync(
        S3Context context, string name, IReadOnlyList<Server> servers, CancellationToken token)
    {
        List<Subject> subjects = [];
        foreach (var server in servers)
        {
            subjects.Add(await CreateAsync(context, server, token));
        }

        // The objects that are read get a version.
        await PairedLoads.FillAsync(servers, token);
        return new PairedLoads(context, name, [.. subjects], " as an SDK");
    }

    /// <summary>Turns the bucket's versioning on, and adds an IAM user who sends the subject's requests.</summary>
    private static async Task<Subject> CreateAsync(S3Context context, Server server, CancellationToken token)
    {
        Task RunAsync(params string[] words) => PeerProcess.RunAsync(
            ["env", "MC_UPDATE=off", "mc", "--insecure", "--config-dir", context.NewFolder("mc"), .. words], token);

        var root = server.Target;
        await RunAsync("alias", "set", "store", root.Endpoint.ToString(), root.AccessKey, root.SecretKey);
        await RunAsync("admin", "user", "add", "store", Name, Secret);
        await RunAsync("admin", "policy", "attach", "store", "readwrite", "--user", Name);
        await RunAsync("version", "enable", $"store/{S3Context.Bucket}");
        return server.Subject with { SdkUser = root with { AccessKey = Name, SecretKey = Secret } };
    }
}
