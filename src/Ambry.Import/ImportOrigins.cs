using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Import.Setup;
using Ambry.Metadata;

namespace Ambry.Import;

/// <summary>A source that was imported from. Layout: docs/formats.md, "Imports". Immutable.</summary>
/// <param name="Marks">Its oldest buckets with their times of creation, if it shows milliseconds as MinIO does.</param>
internal sealed record ImportOrigin(string Id, string Name, string From, IReadOnlyList<string> Marks)
{
    /// <summary>False if release 0.4.0 has imported from it, and so may have misread the fragments of drives.</summary>
    public bool IsReadInOrder { get; init; }

    /// <summary>Whether an earlier import had another source under this name or address.</summary>
    [JsonIgnore]
    public bool IsSuccessor { get; init; }
}

/// <summary>
/// Recognises a source again, so that one source never revokes or removes what another has brought. Its buckets
/// identify it where they can, and else its address or the name that the operator gives. Thread safe.
/// </summary>
internal sealed class ImportOrigins(ISystemSettings settings)
{
    private const string Prefix = "import-origin/";
    private const int MarksMax = 100;

    /// <param name="buckets">Empty if the source does not list them.</param>
    public async Task<ImportOrigin> IdentifyAsync(
        ImportDefinition import,
        bool hasOwnName,
        IReadOnlyDictionary<string, DateTimeOffset?> buckets,
        CancellationToken token)
    {
        string[] marks =
        [
            .. buckets.Where(one => one.Value?.Millisecond > 0).OrderBy(one => one.Value)
                .Select(one => $"{one.Key} {one.Value!.Value.ToUnixTimeMilliseconds()}"),
        ];
        string from = import.From.TrimEnd('/');
        ImportOrigin[] known = await ListAsync(token);
        ImportOrigin[] alike = [.. known.Where(one => one.From == from), .. known.Where(HasName)];
        ImportOrigin? same = Array.Find(known, one => one.Marks.Intersect(marks).Any()) ?? Array.Find(
            alike, one => marks.Length == 0 || one.Marks.Count == 0 || (one.From == from && HasName(one)));
        string id = same?.Id ?? (Array.Exists(known, one => one.Id == import.From) ? $"{import.Start}" : import.From);
        return new ImportOrigin(id, import.Name, from, [.. marks.Union(same?.Marks ?? []).Take(MarksMax)])
        {
            IsReadInOrder = same?.IsReadInOrder ?? true,
            IsSuccessor = same is null && alike.Length > 0,
        };

        bool HasName(ImportOrigin one) => hasOwnName && one.Name == import.Name;
    }

    public async Task<ImportOrigin[]> ListAsync(CancellationToken token) =>
        [.. (await settings.ListAsync(Prefix, token)).Select(Parse)];

    public async Task RecordAsync(ImportOrigin origin, CancellationToken token)
    {
        string name = Prefix + CanonicalText.DigestOf(origin.Id);
        (await settings.PutAsync(name, JsonSerializer.SerializeToUtf8Bytes(origin), null, token)).Error.Require();
    }

    private static ImportOrigin Parse(Setting setting) => JsonSerializer.Deserialize<ImportOrigin>(setting.Value.Span)!;
}
