using System.Net;
using Ambry.Faults.Load;
using Ambry.Faults.Local;
using Ambry.Faults.Targets;

namespace Ambry.Faults.Upgrade;

/// <summary>Finds out whether a gateway without the cluster secret can read an object of the cluster.</summary>
internal sealed class StrangerCheck(UpgradeCluster cluster, string path, TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// True when it reads the object. False when it answers with an error after every node has logged a refused
    /// connection; an error alone could mean that it is still starting.
    /// </summary>
    /// <exception cref="FaultException">Neither happens in time.</exception>
    public async Task<bool> CanReadAsync(CancellationToken token)
    {
        Dictionary<LocalNode, int> before =
            cluster.Nodes.Where(node => node.Port is not null).ToDictionary(node => node, CountRefusals);
        using var s3 = new S3Client([cluster.EndpointOf(cluster.Stranger)], time);
        await cluster.StartOldAsync(cluster.Stranger, token);
        for (long start = time.GetTimestamp(); time.GetElapsedTime(start) < Limit;)
        {
            bool isRefused = before.All(pair => CountRefusals(pair.Key) > pair.Value);
            S3Answer answer = await s3.SendAsync(HttpMethod.Get, path);
            if (answer.Status == HttpStatusCode.OK || (isRefused && answer.Status is not null))
            {
                await cluster.Stranger.KillAsync();
                return answer.Status == HttpStatusCode.OK;
            }

            await Task.Delay(PollInterval, time, token);
        }

        throw new FaultException(
            $"The gateway without the secret is neither served nor refused; see {cluster.Stranger.LogFile}.");
    }

    private static int CountRefusals(LocalNode node)
    {
        using var log = new StreamReader(
            new FileStream(node.LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return log.ReadToEnd().AsSpan().Count(": it does not prove that it belongs to the cluster");
    }
}
