using Ambry.Bench.S3;

namespace Ambry.Bench.Peers;

/// <summary>The forms of a cluster of three, beside Garage on three nodes and MinIO on six folders.</summary>
internal sealed class NodesCase : IS3Case
{
    private const double GetTarget = 1.8;
    private const double PutTarget = 2.5;

    public string Name => "cluster";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var group = new ServerGroup(context);
        List<Server> withUsers = [];
        List<Server> others = [];
        foreach (var (name, binary) in context.Builds)
        {
            withUsers.Add(await group.StartMachinesAsync(name, binary, isCoded: true, token));
            others.Add(await group.StartMachinesAsync(name, binary, isCoded: false, token));
            others.Add(await group.StartNodesAsync(name, binary, token));
        }

        withUsers.AddRange(group.Has("minio") ? [await group.StartMinioSetAsync(token)] : []);

        // Garage has neither IAM nor versioning.
        others.AddRange(group.Has("garage") ? [await group.StartGarageAsync(token)] : []);
        Server[] servers = [.. withUsers, .. others];
        await PairedLoads.FillAsync(servers, token);
        var loads = new PairedLoads(context, Name, [.. servers.Select(server => server.Subject)]);
        await loads.RunSmallAsync(token);
        await loads.RunLargeAsync(GetTarget, PutTarget, token);
        if (group.Has("mc"))
        {
            loads = await SdkUser.PrepareAsync(context, Name, withUsers, token);
            await loads.RunLargeAsync(GetTarget, PutTarget, token);
        }
    }
}
