using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ambry.Admin.Jobs;

/// <summary>The stored form of a job: docs/formats.md, "Jobs". Immutable.</summary>
internal sealed record JobRecord(string Id, string Kind, DateTimeOffset StartedAt)
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>Orders the jobs of a process, whatever its clock does.</summary>
    public long Number { get; init; }

    public string Claim { get; init; } = Kind;

    public bool RunsAlone { get; init; }

    /// <summary>See <see cref="IJobHost.FindEpochAsync"/>. Null for a job that must not resume.</summary>
    public string? Epoch { get; init; }

    /// <summary>The runs that did not end with a clean stop, including the present one.</summary>
    public int Attempts { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public JsonElement State { get; init; }

    public IReadOnlyDictionary<string, long> Counters { get; init; } = new Dictionary<string, long>();

    public int FindingCount { get; init; }

    public IReadOnlyList<string> Findings { get; init; } = [];

    public JobEnd? End { get; init; }
}
