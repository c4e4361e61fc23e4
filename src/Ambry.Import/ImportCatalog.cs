using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Identity.Secrets;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>An import that is not complete. Layout: docs/formats.md, "Imports". Immutable.</summary>
/// <param name="From">An origin, or the absolute path of a folder.</param>
internal sealed record ImportDefinition(string Name, string From)
{
    /// <summary>No bucket has this name.</summary>
    public const string Users = "the users";

    /// <summary>Stands for the problems that concern neither the users nor one bucket of the run.</summary>
    public const string Rest = "the source";

    /// <summary>The bucket that a whole folder is.</summary>
    public string? Into { get; init; }

    /// <summary>Null unless <see cref="From"/> is the target of a backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestoreScope? Restore { get; init; }

    public string? Authority { get; init; }

    public S3Addressing Addressing { get; init; }

    /// <summary>Identifies the source across imports; see <see cref="ImportOrigins"/>.</summary>
    public string Origin
    {
        get => field ?? From;
        init;
    }

    /// <summary>The <see cref="Waivers"/> of all its runs.</summary>
    public IReadOnlyList<string> Waived { get; init; } = [];

    /// <summary>Of the last job that has ended.</summary>
    public long ProblemCount { get; init; }

    /// <summary>Of the last job that has ended.</summary>
    public long WaivedCount { get; init; }

    /// <summary>Differs for each start, so that gateways notice new keys.</summary>
    public Guid Start { get; init; }

    /// <summary>The buckets that were set up here.</summary>
    public IReadOnlyList<SourceBucket> Buckets { get; init; } = [];

    /// <summary>
    /// The buckets, and <see cref="Users"/>, whose last run has not ended without problems. A comparison of versions
    /// would not notice a missing bucket, setting or user.
    /// </summary>
    public IReadOnlyList<string> Unsettled { get; init; } = [];

    /// <summary>Whether the last run has ended, also with problems.</summary>
    public bool IsIdle { get; init; }

    /// <summary>The id of the fall-back; empty for none.</summary>
    public Guid Fallback { get; init; }

    public DateTimeOffset? FallbackSince { get; init; }

    /// <summary>For each bucket, the start of its first run with the fall-back.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> SwitchedAt { get; init; } =
        new Dictionary<string, DateTimeOffset>();

    /// <summary>Whether the users have arrived. During a fall-back, changes here are then expected.</summary>
    public bool HasUsers { get; init; }

    /// <summary>Whether the import is being removed, so that a comparison would no longer be right.</summary>
    public bool IsEnding { get; init; }

    /// <summary>
    /// The buckets that have left the fall-back before the others. Each has a new id for a later run, because an id
    /// that has ended admits no copy.
    /// </summary>
    public IReadOnlyDictionary<string, Guid> Released { get; init; } = new Dictionary<string, Guid>();

    /// <summary>Those of <see cref="Released"/> that no run has taken up again.</summary>
    public string[] ListComplete() => [.. Released.Keys.Except(Unsettled).Except(Buckets.Select(one => one.Name))];
}

/// <summary>Keeps the imports in the system settings. Every fault is an IOException. Thread safe.</summary>
internal sealed class ImportCatalog(ISystemSettings settings, OutboundSecrets secrets)
{
    private const string Prefix = "import/";

    public async Task<ImportDefinition?> FindAsync(string name, CancellationToken token) =>
        await settings.FindAsync(Prefix + name, token) is { } setting ? Parse(setting) : null;

    public async Task<IEnumerable<ImportDefinition>> ListAsync(CancellationToken token) =>
        (await settings.ListAsync(Prefix, token)).Select(Parse);

    public async Task<T?> FindKeysAsync<T>(string name, CancellationToken token)
        where T : class =>
        await secrets.FindAsync(Prefix + name, token) is { } json ? JsonSerializer.Deserialize<T>(json) : null;

    public Task PutKeysAsync<T>(string name, T? keys, CancellationToken token)
        where T : class => keys is null
        ? secrets.DeleteAsync(Prefix + name, token)
        : secrets.PutAsync(Prefix + name, JsonSerializer.Serialize(keys), token);

    /// <summary>Changes a definition atomically. Null stands for none; removing one removes its keys.</summary>
    public async Task<ImportDefinition?> ChangeAsync(
        string name, Func<ImportDefinition?, ImportDefinition?> change, CancellationToken token)
    {
        ImportDefinition? next = null;
        (await settings.UpdateAsync(Prefix + name, NextAsync, token)).Require();
        return next;

        async ValueTask<byte[]?> NextAsync(Setting? stored)
        {
            next = change(stored is null ? null : Parse(stored));
            if (next is not null)
            {
                return JsonSerializer.SerializeToUtf8Bytes(next);
            }

            await secrets.DeleteAsync(Prefix + name, token);
            return null;
        }
    }

    private static ImportDefinition Parse(Setting setting) =>
        JsonSerializer.Deserialize<ImportDefinition>(setting.Value.Span)!;
}
