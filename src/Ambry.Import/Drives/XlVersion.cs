namespace Ambry.Import.Drives;

/// <summary>One drive's record of a version. Layout: docs/formats.md, "MinIO's drives". Immutable.</summary>
internal sealed record XlVersion(XlEntry Entry)
{
    public const string UnknownFormat = "MinIO has stored it in an unknown version of its format";
    public const string Internal = "x-minio-internal-";

    /// <summary>MinIO has used 1 and 10 MiB.</summary>
    private const int BlockBytesMax = 16 << 20;

    /// <summary>The folder of the parts.</summary>
    public string? DataFolder { get; private init; }

    /// <summary>0 for a version without a known code.</summary>
    public int DataCount { get; private init; }

    public int BlockBytes { get; private init; }

    /// <summary>The number of this drive's fragment, from 0.</summary>
    public int Fragment { get; private init; }

    /// <summary>Whether EcIndex names another fragment, as it does once MinIO has copied a key onto itself.</summary>
    public bool IsRenumbered { get; private init; }

    public IReadOnlyList<(long Number, long Bytes)> Parts { get; private init; } = [];

    /// <summary>As a client sees it, before compression and encryption.</summary>
    public long SizeBytes { get; private init; }

    public Dictionary<string, string> Headers { get; private init; } = [];

    public Dictionary<string, Packed> System { get; private init; } = [];

    /// <summary>Why only a running MinIO can read the content; null if the drives suffice.</summary>
    public string? Obstacle { get; private init; }

    /// <param name="position">Of the drive in its erasure set, from 0.</param>
    public static XlVersion Decode(XlEntry entry, int position)
    {
        var fields = entry.Body.ToMap().GetValueOrDefault("V2Obj").ToMap();
        if (entry.IsMarker || fields.Count == 0)
        {
            return new XlVersion(entry) { Obstacle = entry.IsMarker ? null : UnknownFormat };
        }

        long[] sizes = Numbers("PartSizes");
        (long[] numbers, long[] plain) = (Numbers("PartNums"), Numbers("PartASizes"));
        var (system, user) = (fields.GetValueOrDefault("MetaSys").ToMap(), fields.GetValueOrDefault("MetaUsr").ToMap());
        long fragment = Numbers("EcDist").ElementAtOrDefault(position);
        bool isKnown = Number("EcAlgo") == 1 && Number("CSumAlgo") == 1 && numbers.Length == sizes.Length
            && sizes.All(size => size >= 0) && sizes.Sum() == Number("Size")
            && Number("EcM") is > 0 and < 256 && fragment is > 0 and < 256
            && Number("EcBSize") is > 0 and <= BlockBytesMax;
        string? obstacle = FindObstacle(system.Concat(user)) ?? (isKnown ? null : UnknownFormat);
        return new XlVersion(entry)
        {
            DataFolder = XlMeta.ToId(fields.GetValueOrDefault("DDir")),
            DataCount = isKnown ? (int)Number("EcM") : 0,
            BlockBytes = (int)Number("EcBSize"),
            Fragment = (int)fragment - 1,
            IsRenumbered = fragment != Number("EcIndex"),
            Parts = [.. numbers.Zip(sizes)],
            SizeBytes = Math.Max(obstacle is null ? sizes.Sum() : plain.Sum(), 0),
            Headers = user.ToDictionary(pair => pair.Key, pair => pair.Value.Text, StringComparer.OrdinalIgnoreCase),
            System = system,
            Obstacle = obstacle,
        };

        long Number(string name) => fields.GetValueOrDefault(name).Number;

        long[] Numbers(string name) => [.. fields.GetValueOrDefault(name).ToList().Select(item => item.Number)];
    }

    /// <summary>Tags and locks change within a version, so a stale drive may have other ones.</summary>
    public bool HasAttributesOf(XlVersion other) => Obstacle == other.Obstacle && Parts.SequenceEqual(other.Parts)
        && Headers.Count == other.Headers.Count
        && Headers.All(pair => other.Headers.GetValueOrDefault(pair.Key) == pair.Value);

    private static string? FindObstacle(IEnumerable<KeyValuePair<string, Packed>> metadata)
    {
        return Has("server-side-encryption") || Has("encrypted-multipart") ? "MinIO has encrypted it"
            : Has("compression") ? "MinIO has compressed it"
            : Has("transition-status") ? "MinIO has moved it to a tier"
            : Has("purgestatus") ? "MinIO is replicating its deletion"
            : null;

        bool Has(string name) => metadata.Any(pair =>
            pair.Key.StartsWith(Internal + name, StringComparison.OrdinalIgnoreCase) && !pair.Value.Bytes.IsEmpty);
    }
}
