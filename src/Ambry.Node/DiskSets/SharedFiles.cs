using System.Collections.Immutable;
using System.Text;
using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Node.Credentials;

namespace Ambry.Node.DiskSets;

/// <summary>
/// The secret files that every disk of a set holds. A missing or damaged copy is restored. An edit of the
/// key ring is in force once all copies have it, and is never overwritten. For the other files, the last valid edit
/// wins. The roster has the checksum of each text in force. Immutable.
/// </summary>
internal sealed class SharedFiles
{
    public const string AdminToken = "admin-token";
    public const string ClusterSecret = "cluster-secret";

    /// <summary>Random keys that differ in no more characters than this are one key, and a damaged copy.</summary>
    private const int FlippedMax = 4;

    public static readonly IReadOnlyList<string> Names =
        [KeyRingFile.FileName, RootCredentials.FileName, AdminToken, ClusterSecret, StoreFork.FileName];

    private readonly ImmutableDictionary<string, FileCopy> _files;

    private SharedFiles(ImmutableDictionary<string, FileCopy> files) => _files = files;

    public static SharedFiles None { get; } = new([]);

    /// <summary>How the copies of the key ring differ; null when they agree.</summary>
    public string? RingFault { get; private init; }

    public static SharedFiles Of(StoreSeed seed) => new(
        new[] { (Name: KeyRingFile.FileName, Text: seed.KeyRing), (Name: ClusterSecret, Text: seed.ClusterSecret) }
            .Append((Name: StoreFork.FileName, Text: seed.Fork))
            .Where(file => file.Text is not null)
            .ToImmutableDictionary(file => file.Name, file => new FileCopy(file.Text!, DateTime.MaxValue)));

    /// <summary>Returns null if no disk has had the file.</summary>
    public string? Find(string name) => _files.GetValueOrDefault(name)?.Text;

    public SharedFiles With(string name, string text) =>
        new(_files.SetItem(name, new FileCopy(text, DateTime.MaxValue))) { RingFault = RingFault };

    /// <summary>Takes the copies of these disks. A file without a usable copy stays as it is.</summary>
    public SharedFiles Update(IReadOnlyList<FolderFacts> disks, SetRoster roster)
    {
        ImmutableDictionary<string, FileCopy> files = _files;
        string? ringFault = null;
        foreach (string name in Names)
        {
            FolderFacts[] sources =
            [
                .. disks.Where(disk => disk.Files.ContainsKey(name)
                    && (name != ClusterSecret || (disk.Label?.Roster.Epoch ?? 0) == roster.Epoch)),
            ];
            FileCopy[] valid = [.. sources.Select(disk => disk.Files[name]).Where(copy => IsValid(name, copy.Text))];
            FileSum? sum = roster.Sums.FirstOrDefault(known => known.Name == name);
            FileCopy? proven = valid.FirstOrDefault(copy => sum is null
                ? 2 * valid.Count(other => other.Text == copy.Text) > valid.Length
                : copy.Crc == sum.Crc) ?? _files.GetValueOrDefault(name);
            FileCopy? chosen = valid.Where(copy => !IsDamaged(name, copy.Text, proven?.Text))
                .MaxBy(copy => (copy.Crc == sum?.Crc || copy.WrittenAt > sum?.WrittenAt, copy.WrittenAt));
            if (name == KeyRingFile.FileName)
            {
                ringFault = FindRingFault([.. sources.Where(d => !IsDamaged(name, d.Files[name].Text, proven?.Text))]);
                chosen = ringFault is null ? chosen : null;
            }

            // If all copies are invalid, the reader of the file reports why.
            if ((chosen ?? proven ?? (valid is [] ? sources.FirstOrDefault()?.Files[name] : null)) is { } taken)
            {
                files = files.SetItem(name, taken);
            }
        }

        return new SharedFiles(files) { RingFault = ringFault };
    }

    /// <summary>The checksums of the valid files that were read from a disk.</summary>
    public IReadOnlyList<FileSum> ToSums() =>
    [
        .. _files.Where(file => file.Value.WrittenAt != DateTime.MaxValue && IsValid(file.Key, file.Value.Text))
            .Select(file => new FileSum(file.Key, file.Value.Crc, file.Value.WrittenAt)),
    ];

    /// <summary>Whether a text cannot be an operator's edit of the intact one.</summary>
    public static bool IsDamaged(string name, string text, string? intact) => !IsValid(name, text)
        || (name is KeyRingFile.FileName or ClusterSecret && text.Length == intact?.Length && IsValid(name, intact)
            && text.Zip(intact).Count(pair => pair.First != pair.Second) is > 0 and <= FlippedMax);

    /// <summary>The files that a disk lacks, or has damaged or in an older version.</summary>
    public IEnumerable<(string Name, byte[] Bytes)> DueOn(FolderFacts disk) =>
        from file in _files
        where disk.Files.GetValueOrDefault(file.Key) is not { } copy
            || (copy.Text != file.Value.Text && IsValid(file.Key, file.Value.Text)
                && (file.Key != KeyRingFile.FileName || IsDamaged(file.Key, copy.Text, file.Value.Text)))
        select (file.Key, Encoding.UTF8.GetBytes(file.Value.Text));

    private static string? FindRingFault(IReadOnlyList<FolderFacts> disks)
    {
        string[] rings =
        [
            .. disks.GroupBy(disk => Describe(disk.Files[KeyRingFile.FileName].Text), disk => disk.Folder)
                .Select(ring => $"{ring.Key} in {string.Join(", ", ring)}"),
        ];
        return rings.Length <= 1
            ? null
            : $"the copies of the key ring ('{KeyRingFile.FileName}') differ: {string.Join("; ", rings)}. Copy the "
                + "right one over the others; if in doubt, put all keys into it";
    }

    private static string Describe(string ringText)
    {
        KeyRing ring = KeyRing.Parse(ringText);
        IEnumerable<string> others = ring.Ids.Where(id => id != ring.FirstId).Order(StringComparer.Ordinal);
        return $"key {string.Join(" and ", others.Prepend(ring.FirstId))}";
    }

    public static bool IsValid(string name, string text)
    {
        try
        {
            return name switch
            {
                RootCredentials.FileName => RootCredentials.Parse("", Encoding.UTF8.GetBytes(text)) is not null,
                AdminToken => Configuration.AdminToken.FaultOf(text.Trim(), null) is null,
                ClusterSecret => Protocol.ClusterSecret.Read(text, out string fault).Count > 0 && fault.Length == 0,
                StoreFork.FileName => StoreFork.Parse(text) is not null,
                _ => KeyRing.Parse(text) is not null,
            };
        }
        catch (Exception fault) when (fault is StartupException or FormatException)
        {
            return false;
        }
    }
}
