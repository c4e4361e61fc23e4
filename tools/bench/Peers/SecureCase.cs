using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>One process beside MinIO, both over TLS: with presigned URLs, then with the requests of SDKs.</summary>
internal sealed class SecureCase : IS3Case
{
    private const double GetTarget = 1.8;
    private const double PutTarget = 2;

    public string Name => "tls";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var group = new ServerGroup(context);
        var servers = await group.StartSecureAsync(token);
        await PairedLoads.FillAsync(servers, token);
        await RunAsync(new PairedLoads(context, Name, [.. servers.Select(server => server.Subject)]), token);
        if (group.Has("mc"))
        {
            await RunAsync(await SdkUser.PrepareAsync(context, Name, servers, token), token);
        }
    }

    private static async Task RunAsync(PairedLoads loads, CancellationToken token)
    {
        await loads.RunSmallAsync(token);
        await loads.RunLargeAsync(GetTarget, PutTarget, token);
    }
}
