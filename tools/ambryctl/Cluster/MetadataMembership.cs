using System.Net;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>The copy of the metadata store that a data node holds, if any.</summary>
internal enum MetadataMembership
{
    None,

    /// <summary>One of several copies.</summary>
    Member,

    /// <summary>The only copy.</summary>
    Alone,

    /// <summary>No process reported it.</summary>
    Unknown,
}

/// <summary>Determines whether the metadata store needs a data node, and suggests the next step.</summary>
internal static class MetadataHolds
{
    /// <summary>
    /// Queries the node itself, else the first process in the map that has access to the metadata store.
    /// </summary>
    public static async Task<MetadataMembership> FindAsync(
        ClusterNodes nodes, ClusterLayout layout, DataNodeId node, CancellationToken token)
    {
        bool isNowhere = false;
        IEnumerable<KeyValuePair<DataNodeId, DataNodeId>> admins = nodes.AdminsOf(layout)
            .OrderBy(pair => pair.Key == node ? 0 : 1);
        foreach ((DataNodeId asked, DataNodeId admin) in admins)
        {
            AdminAnswer answer = await nodes.Client.SendAsync(
                admin, MetadataApi.GetStatus, new(), TimeSpan.FromSeconds(10), token);
            if (answer.IsSuccess && answer.TryRead<MetadataReport>() is { } report)
            {
                string name = node.ToString();
                return report.Place == MetadataReport.Local
                    ? (asked == node ? MetadataMembership.Alone : MetadataMembership.None)
                    : report.Shards.Any(
                        shard => shard.Members.Any(member => member.Node == name)) ? MetadataMembership.Member
                    : MetadataMembership.None;
            }

            isNowhere |= answer.Status == HttpStatusCode.NotFound;
        }

        return isNowhere ? MetadataMembership.None : MetadataMembership.Unknown;
    }

    /// <summary>The step to take before stopping the node; null for none.</summary>
    public static string? NextStep(DataNodeId node, MetadataMembership hold) => hold switch
    {
        MetadataMembership.Member =>
            $"{node} is also a member of the metadata store, and must not be stopped as one: add another member first "
            + "('ambryctl mapping add-member'), so that there are as many as before, then run "
            + $"'ambryctl mapping remove-member {(ShellArgument)node.ToString()}'",
        MetadataMembership.Alone =>
            $"{node} also holds the metadata store, and nobody else does: give it more members first "
            + "(docs/operations/metadata.md), then run "
            + $"'ambryctl mapping remove-member {(ShellArgument)node.ToString()}'",
        MetadataMembership.Unknown =>
            $"no node reports whether {node} is also a member of the metadata store: before it is stopped, look with "
            + "'ambryctl mapping status', through a gateway",
        _ => null,
    };
}
