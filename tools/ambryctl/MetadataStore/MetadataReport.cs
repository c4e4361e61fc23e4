using System.Text.Json;

namespace Ambry.Control.MetadataStore;

/// <summary>What GET /mapping/status answers; members of it that are not known are passed over.</summary>
/// <param name="Place">What the process that was asked has of the mapping: local, member or client.</param>
internal sealed record MetadataReport(
    string Place, IReadOnlyList<MemberReport> Members, IReadOnlyList<ShardReport> Shards)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Null when the bytes are no report.</summary>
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
            // A page, most likely.
            return null;
        }
    }
}

/// <param name="Fault">Why it does not answer, or what is wrong with it; null when all is well.</param>
internal sealed record MemberReport(string Node, string? Fault);

/// <param name="Leader">Null while there is none.</param>
internal sealed record ShardReport(
    int Shard, string? Leader, long Term, long Committed, IReadOnlyList<ShardMemberReport> Members);

/// <param name="Applied">Index of its newest applied entry; null when it does not say.</param>
internal sealed record ShardMemberReport(string Node, long? Applied);
