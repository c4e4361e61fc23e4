using System.Text.Json;

namespace Ambry.Control.MetadataStore;

/// <summary>The response of GET /mapping/status; unknown fields are ignored.</summary>
/// <param name="Place">The queried process's role in the metadata store: local, member or client.</param>
internal sealed record MetadataReport(
    string Place, IReadOnlyList<MemberReport> Members, IReadOnlyList<ShardReport> Shards)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Null when the bytes are not a report.</summary>
    public static MetadataReport? TryParse(ReadOnlySpan<byte> utf8Json)
    {
        try
        {
            MetadataReport? report = JsonSerializer.Deserialize<MetadataReport>(utf8Json, Json);
            return report is { Place: not null, Members: not null, Shards: not null }
                && report.Shards.All(shard => shard is { Members: not null })
                ? report
                : null;
        }
        catch (JsonException)
        {
            // Most likely an HTML page.
            return null;
        }
    }
}

/// <param name="Fault">Why the Raft member is unreachable or unhealthy; null when it is healthy.</param>
internal sealed record MemberReport(string Node, string? Fault);

/// <param name="Leader">Null while there is none.</param>
internal sealed record ShardReport(
    int Shard, string? Leader, long Term, long Committed, IReadOnlyList<ShardMemberReport> Members);

/// <param name="Applied">The index of its last applied entry; null when not reported.</param>
internal sealed record ShardMemberReport(string Node, long? Applied);
