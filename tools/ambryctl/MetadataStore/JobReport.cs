using System.Text.Json;

namespace Ambry.Control.MetadataStore;

/// <summary>An admin job as GET /jobs reports it.</summary>
/// <param name="State">running, done, found, failed or cancelled.</param>
internal sealed record JobReport(
    string Id,
    string Kind,
    string State,
    DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt,
    string? Line,
    IReadOnlyDictionary<string, long> Counters,
    int FindingCount,
    IReadOnlyList<string> Findings)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    public bool IsRunning => State == "running";

    /// <summary>Whether the job finished and found no problems.</summary>
    public bool IsClean => State == "done";

    /// <summary>Null when the bytes are not a job report.</summary>
    public static JobReport? TryParse(ReadOnlySpan<byte> utf8Json)
    {
        try
        {
            JobReport? job = JsonSerializer.Deserialize<JobReport>(utf8Json, Json);
            return job is { Id: not null, State: not null, Counters: not null, Findings: not null } ? job : null;
        }
        catch (JsonException)
        {
            // Most likely an HTML page.
            return null;
        }
    }
}
