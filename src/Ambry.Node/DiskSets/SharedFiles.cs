using System.Collections.Immutable;
using System.Text;
using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Node.Credentials;

namespace Ambry.Node.DiskSets;

/// <summary>
/// The secret files that every disk of a set holds. A missing copy is restored. The key ring is in force only if all
/// its copies agree, and no copy of it is ever overwritten. For the other files, the last valid edit wins. Immutable.
/// </summary>
internal sealed class SharedFiles
{
    public const string AdminToken = "admin-token";
    public const string ClusterSecret = "cluster-secret";

    public static readonly IReadOnlyList<string> Names =
        [KeyRingFile.FileName, RootCredentials.FileName, AdminToken, ClusterSecret];

    private readonly ImmutableDictionary<string, FileCopy> _files;

    private SharedFiles(ImmutableDictionary<string, FileCopy> files) => _files = files;

    public static SharedFiles None { get; } = new([]);

    /// <summary>Why the copies of the key ring are not used; null when they agree.</summary>
    public string? RingFault { get; private init; }

    public static SharedFiles Of(StoreSeed seed) => new(
        new[] { (Name: KeyRingFile.FileName, Text: seed.KeyRing), (Name: ClusterSecret, Text: seed.ClusterSecret) }
            .Where(file => file.Text is not null)
            .ToImmutableDictionary(file => file.Name, file => new FileCopy(file.Text!, DateTime.MaxValue)));

    /// <summary>Returns null if no disk has had the file.</summary>
    public string? Find(string name) => _files.GetValueOrDefault(name)?.Text;

    public SharedFiles With(string name, string text) =>
        new(_files.SetItem(name, new FileCopy(text, DateTime.MaxValue))) { RingFault = RingFault };

    /// <summary>Takes the copies of these disks. A file without a usable copy stays as it is.</summary>
    public SharedFiles Update(IReadOnlyList<FolderFacts> disks)
    {
        ImmutableDictionary<string, FileCopy> files = _files;
        string? ringFault = FindRingFault(disks);
        foreach (string name in Names.Where(name => name != KeyRingFile.FileName || ringFault is null))
        {
            FileCopy[] copies = [.. disks.Select(disk => disk.Files.GetValueOrDefault(name)).OfType<FileCopy>()];

            // If all copies are invalid, the reader of the file reports why.
            if ((copies.Where(copy => IsValid(name, copy.Text)).MaxBy(copy => copy.WrittenAt)
                ?? (files.ContainsKey(name) ? null : copies.FirstOrDefault())) is { } chosen)
            {
                files = files.SetItem(name, chosen);
            }
        }

        return new SharedFiles(files) { RingFault = ringFault };
    }

    /// <summary>The files that a disk lacks, or has in an older version.</summary>
    public IEnumerable<(string Name, byte[] Bytes)> DueOn(FolderFacts disk) =>
        from file in _files
        where disk.Files.GetValueOrDefault(file.Key) is not { } copy
            || (file.Key != KeyRingFile.FileName && copy.Text != file.Value.Text
                && copy.WrittenAt <= file.Value.WrittenAt)
        select (file.Key, Encoding.UTF8.GetBytes(file.Value.Text));

    private static string? FindRingFault(IReadOnlyList<FolderFacts> disks)
    {
        string[] rings =
        [
            .. disks.Where(disk => disk.Files.ContainsKey(KeyRingFile.FileName))
                .GroupBy(disk => Describe(disk.Files[KeyRingFile.FileName].Text), disk => disk.Folder)
                .Select(ring => $"{ring.Key} in {string.Join(", ", ring)}"),
        ];
        return rings.Length <= 1
            ? null
            : $"the copies of the key ring ('{KeyRingFile.FileName}') differ: {string.Join("; ", rings)}. Copy the "
                + "right one over the others; if in doubt, put all keys into it";
    }

    private static string Describe(string ringText)
    {
        try
        {
            KeyRing ring = KeyRing.Parse(ringText);
            IEnumerable<string> others = ring.Ids.Where(id => id != ring.FirstId).Order(StringComparer.Ordinal);
            return $"key {string.Join(" and ", others.Prepend(ring.FirstId))}";
        }
        catch (FormatException)
        {
            return "a damaged file";
        }
    }

    private static bool IsValid(string name, string text)
    {
        try
        {
            return name switch
            {
                RootCredentials.FileName => RootCredentials.Parse("", Encoding.UTF8.GetBytes(text)) is not null,
                AdminToken => Configuration.AdminToken.FaultOf(text.Trim(), null) is null,
                ClusterSecret => Protocol.ClusterSecret.Read(text, out string fault).Count > 0 && fault.Length == 0,
                _ => true,
            };
        }
        catch (StartupException)
        {
            return false;
        }
    }
}
