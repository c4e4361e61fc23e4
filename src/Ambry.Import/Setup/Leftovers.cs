using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Import.Setup;

/// <summary>Something that MinIO did, and this store does not. Layout: docs/formats.md, "Imports". Immutable.</summary>
/// <param name="Bucket">The line ends with this bucket; null for the server.</param>
/// <param name="Setting">The line also ends once the bucket has this setting.</param>
internal sealed record Leftover(string Line, string? Bucket = null, string? Setting = null)
{
    public bool IsAccepted { get; init; }

    public static Leftover OfRules(string bucket, string setting) =>
        new($"The {setting} rules that {bucket} had at MinIO did not move in", bucket, setting);
}

/// <summary>Keeps the leftovers beyond the end of their import. Every fault is an IOException. Thread safe.</summary>
internal sealed class Leftovers(ShardedMetadataStore store)
{
    private const string Prefix = "import-left/";

    /// <summary>With the next limit, a subject fits into one setting.</summary>
    private const int LinesMax = 40;
    private const int LineLengthMax = 400;

    /// <summary>Replaces the lines of a subject. One that was accepted stays so.</summary>
    public async Task SetAsync(string subject, IReadOnlyList<Leftover> lines, CancellationToken token)
    {
        Leftover[] rest = lines.Count > LinesMax
            ? [lines[^1] with { Line = $"{subject}: {lines.Count - LinesMax} further settings or rules stay behind" }]
            : [];
        var kept = lines.Take(LinesMax).Concat(rest)
            .Select(one => one with { Line = string.Concat(one.Line.EnumerateRunes().Take(LineLengthMax)) });
        await ChangeAsync(
            Prefix + subject,
            old => kept.Select(one => one with { IsAccepted = old.Contains(one with { IsAccepted = true }) }),
            token);
    }

    /// <summary>Those that nobody has accepted or mended.</summary>
    public async Task<List<Leftover>> ListOpenAsync(CancellationToken token)
    {
        List<Leftover> open = [];
        foreach (Leftover one in (await store.Settings.ListAsync(Prefix, token)).SelectMany(Parse))
        {
            if (!one.IsAccepted && (one.Bucket is null || (await store.FindBucketAsync(one.Bucket, token) is { } bucket
                && (one.Setting is null || !bucket.HasSetting(one.Setting)))))
            {
                open.Add(one);
            }
        }

        return open;
    }

    public async Task AcceptAsync(CancellationToken token)
    {
        foreach (Setting stored in await store.Settings.ListAsync(Prefix, token))
        {
            await ChangeAsync(stored.Name, old => old.Select(one => one with { IsAccepted = true }), token);
        }
    }

    private static Leftover[] Parse(Setting? stored) =>
        stored is null ? [] : JsonSerializer.Deserialize<Leftover[]>(stored.Value.Span)!;

    private async Task ChangeAsync(string name, Func<Leftover[], IEnumerable<Leftover>> change, CancellationToken token)
    {
        Leftover[] present = Parse(await store.Settings.FindAsync(name, token));
        if (!change(present).SequenceEqual(present))
        {
            (await store.Settings.UpdateAsync(name, Next, token)).Require();
        }

        byte[] Next(Setting? stored) => JsonSerializer.SerializeToUtf8Bytes(change(Parse(stored)));
    }
}
