using System.Text.Json;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Admin;

/// <summary>Writes the metadata store's status as JSON: the Raft members' reports, merged by shard. Pure.</summary>
internal static class MetadataStatusText
{
    public static void Write(Utf8JsonWriter json, MetadataOverview overview)
    {
        json.WriteString("place", "replicated");
        json.WriteStartArray("members");
        foreach (DataNodeId node in MembersOf(overview))
        {
            json.WriteStartObject();
            json.WriteString("node", node.ToString());
            json.WriteString("fault", FaultOf(overview, node));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("shards");
        for (int shard = 0; shard < overview.ShardCount; shard++)
        {
            WriteShard(json, shard, overview);
        }

        json.WriteEndArray();
    }

    /// <summary>Writes the status of an unreplicated store.</summary>
    public static void Write(Utf8JsonWriter json, ShardedMetadataStore store)
    {
        json.WriteString("place", "local");
        json.WriteStartArray("members");
        json.WriteEndArray();
        json.WriteStartArray("shards");
        for (int shard = 0; shard < store.ShardCount; shard++)
        {
            json.WriteStartObject();
            json.WriteNumber("shard", shard);
            json.WriteString("leader", store.IsReady ? "this process" : null);
            json.WriteNumber("term", 0);
            json.WriteNumber("committed", 0);
            json.WriteStartArray("members");
            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteShard(Utf8JsonWriter json, int shard, MetadataOverview overview)
    {
        (DataNodeId Node, MetadataShardStatus Status)[] views = [.. overview.Nodes
            .SelectMany(node => node.Shards.Where(s => s.Shard == shard).Select(s => (node.Self, s)))];

        // If two members claim leadership, the one with the older term is stale.
        (DataNodeId Node, MetadataShardStatus Status)[] leaders = [.. views
            .Where(view => view.Status.Role == MetadataRole.Leader).OrderByDescending(view => view.Status.Term)];
        MetadataShardStatus? newest = leaders.Length > 0
            ? leaders[0].Status
            : views.Select(view => view.Status).MaxBy(status => status.Term);
        json.WriteStartObject();
        json.WriteNumber("shard", shard);
        json.WriteString("leader", leaders.Length > 0 ? leaders[0].Node.ToString() : null);
        json.WriteNumber("term", newest?.Term ?? 0);
        json.WriteNumber("committed", views.Select(view => view.Status.CommittedIndex).DefaultIfEmpty().Max());
        json.WriteStartArray("members");
        foreach (DataNodeId member in newest?.Members ?? [])
        {
            json.WriteStartObject();
            json.WriteString("node", member.ToString());
            if (views.FirstOrDefault(view => view.Node == member) is { Status: { } status })
            {
                json.WriteNumber("applied", status.AppliedIndex);
            }
            else
            {
                json.WriteNull("applied");
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>Omits removed members, even if they still run; includes nodes that wait to be added.</summary>
    private static IEnumerable<DataNodeId> MembersOf(MetadataOverview overview) => overview.Nodes
        .Where(node => node.Shards.All(shard => shard.Members.Count == 0))
        .Select(node => node.Self)
        .Concat(overview.Members)
        .Concat(overview.Silent)
        .Distinct()
        .OrderBy(node => node.ToString(), StringComparer.Ordinal);

    private static string? FaultOf(MetadataOverview overview, DataNodeId node)
    {
        if (overview.Nodes.FirstOrDefault(status => status.Self == node) is not { } reported)
        {
            return "does not answer";
        }

        int[] notReady = [.. reported.Shards.Where(shard => !shard.IsReady).Select(shard => shard.Shard)];
        int outside = reported.Shards.Count(shard => !shard.Members.Contains(node));
        return outside == reported.Shards.Count ? "waits to be added"
            : outside > 0 ? $"is a member of {reported.Shards.Count - outside} of {reported.Shards.Count} shards"
            : notReady.Length > 0 ? $"is not ready in {notReady.Length} shards"
            : null;
    }
}
