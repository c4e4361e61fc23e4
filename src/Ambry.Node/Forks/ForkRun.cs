using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Protocol;

namespace Ambry.Node.Forks;

/// <summary>
/// Gives the stopped folders of one process an identity of their own. It calls no other process. Every folder gets its
/// <see cref="StoreFork"/> first, and a set refuses to start until its labels agree with that file. So a run can be
/// interrupted and repeated. Dispose releases the folders. Used once.
/// </summary>
/// <param name="hosts">The copy's host for each host of the original.</param>
internal sealed class ForkRun(ServerOptions options, IReadOnlyDictionary<string, string> hosts) : IDisposable
{
    private readonly SetFolders _folders = new(options.Folders, Machine.Real);
    private (SetFolder Folder, FolderFacts Facts)[] _disks = [];
    private StoreFork? _fork;

    /// <summary>This process's host in the original; null if the store has one machine, or it is no node.</summary>
    public string? OwnHost { get; private set; }

    /// <summary>Whether the folders have the paths under which they last served. Only a set records them.</summary>
    public bool HasSamePaths => _disks.Any(
        disk => disk.Facts.Label is { } label && label.Roster.Find(label.Node)?.Place.Folder == disk.Folder.Path);

    public bool IsForkAlready { get; private set; }

    /// <summary>Locks and checks the folders, and changes nothing in them.</summary>
    /// <exception cref="StartupException">They are in use or hold no store, or the hosts do not fit.</exception>
    public async Task PrepareAsync(CancellationToken token)
    {
        _disks = await LockAsync();
        StoreFork?[] earlier = [.. _disks.Select(disk =>
            disk.Facts.Files.GetValueOrDefault(StoreFork.FileName) is { } copy ? StoreFork.Parse(copy.Text) : null)];
        Guid[] origins =
            [.. _disks.Zip(earlier, (disk, fork) => fork?.Origin ?? disk.Facts.Label?.Roster.StoreId ?? Guid.Empty)];
        if (origins.Distinct().Count() > 1)
        {
            throw new StartupException("the folders belong to several stores. Nothing was changed.");
        }

        FolderFacts[] facts = Array.ConvertAll(_disks, disk => disk.Facts);
        ClusterLayout layout = facts.Select(disk => disk.Layout).OfType<ClusterLayout>().MaxBy(map => map.Version)
            ?? throw new StartupException($"no folder has an intact {DevLayout.FileName}. Nothing was changed.");
        string? secret = await ReadSecretAsync(facts, token);
        bool hasPeers = options.Plan.HasOwnMap || secret is not null;
        RequireHosts(hasPeers ? HostsOf(layout) : []);
        DataNodeId? own = options.Plan.HasOwnMap ? options.Node : facts[0].Label?.Node;
        OwnHost = hasPeers && own is { } node ? NodeAddresses.Of(layout, node).Host : null;
        StoreFork? known = earlier.FirstOrDefault(fork => fork is not null);
        IsForkAlready = known is not null;
        string seed = known?.Seed ?? (hasPeers ? SeedOf(secret, layout) : ClusterSecret.NewText());
        string text = Base64Url.EncodeToString(Derive(seed, "secret"));
        bool isGateway = (known?.Secret ?? secret) is { } given && Parse(given).IsForGateways;
        _fork = new StoreFork(
            origins[0],
            seed,
            new Guid(Derive(seed, "id").AsSpan(0, 16)),
            !hasPeers ? null : isGateway ? Parse(text).ToGatewayText() : text,
            hosts);
    }

    /// <summary>Durable on return.</summary>
    /// <exception cref="IOException">A disk failed.</exception>
    public async Task CommitAsync()
    {
        StoreFork fork = _fork!;
        foreach ((SetFolder folder, _) in _disks)
        {
            await folder.WriteAsync(
                disk => disk.WriteSecretAsync(StoreFork.FileName, fork.ToBytes(), default).AsTask(), needsLabel: false);
        }

        foreach ((SetFolder folder, FolderFacts facts) in _disks.Where(disk => disk.Facts.Label is not null))
        {
            DiskLabel label = facts.Label!;
            await folder.WriteAsync(disk => RenewAsync(disk, label, fork), needsLabel: false);
            FileSum[] sums =
                [.. label.Roster.Sums.Where(sum => sum.Name is not (SharedFiles.ClusterSecret or StoreFork.FileName))];
            label = label with { Roster = label.Roster with { StoreId = fork.StoreId, Sums = sums } };
            await folder.WriteLabelAsync(label, isFirst: true);
            await folder.WriteSpareAsync(label);
        }
    }

    public void Dispose() => _folders.Dispose();

    private static async Task RenewAsync(IFolderDisk disk, DiskLabel label, StoreFork fork)
    {
        // The files of a restore that has not settled would bring the original's secret back.
        await SetEpochs.SettleAsync(disk, label.Roster.Epoch);
        if (fork.Secret is { } secret)
        {
            await disk.WriteSecretAsync(SharedFiles.ClusterSecret, Encoding.UTF8.GetBytes(secret + "\n"), default);
        }
    }

    private static ClusterSecret Parse(string text) => ClusterSecret.Read(text, out string fault) is [var first, ..]
        ? first
        : throw new StartupException($"the cluster secret {fault}. Nothing was changed.");

    /// <summary>Every process has the gateways' form of the secret, and the seed does not reveal it.</summary>
    private static string SeedOf(string? secret, ClusterLayout layout) => Base64Url.EncodeToString(HMACSHA256.HashData(
        Encoding.UTF8.GetBytes(secret is null ? layout.HardwareLayout.ClusterName : Parse(secret).ToGatewayText()),
        "ambry fork 1"u8));

    private byte[] Derive(string seed, string purpose) => HMACSHA256.HashData(
        Encoding.UTF8.GetBytes(seed),
        Encoding.UTF8.GetBytes(string.Join(
            '\n', hosts.Select(host => $"{host.Key}={host.Value}").Order(StringComparer.Ordinal).Prepend(purpose))));

    private string[] HostsOf(ClusterLayout layout) =>
    [
        .. ClusterSeeds.AllNodes(layout).Select(node => NodeAddresses.Of(layout, ClusterSeeds.IdOf(node)))
            .Concat(options.Plan.HasOwnMap ? options.MetadataStore.Members : [])
            .Concat(options is { Plan.HasOwnMap: true, Node: { } own } ? [own] : [])
            .Select(node => node.Host).Distinct(),
    ];

    private void RequireHosts(string[] original)
    {
        string? fault = original is [] && hosts.Count > 0 ? "the store has one machine, so it takes no --host"
            : original.Except(hosts.Keys).Except(hosts.Values).ToArray() is [_, ..] lacking
                ? $"name the copy's host for each of the original's, as in --host {lacking[0]}=NEW. These lack one: "
                    + string.Join(", ", lacking)
            : hosts.FirstOrDefault(host => host.Key != host.Value && hosts.ContainsKey(host.Value)).Value is { } taken
                ? $"{taken} is a host of the original"
            : null;
        if (fault is not null)
        {
            throw new StartupException($"{fault}. Nothing was changed.");
        }
    }

    private async Task<string?> ReadSecretAsync(FolderFacts[] disks, CancellationToken token)
    {
        if (options.Plan.HasOwnMap)
        {
            return options.ClusterSecret is not { } settings ? null : settings.Text ?? TextFile.Decode(
                await ConfigurationFile.ReadAsync(settings.File!, ClusterSecret.FileBytesMax, token));
        }

        SetRoster[] rosters = [.. disks.Select(disk => disk.Label?.Roster).OfType<SetRoster>()];
        return rosters is []
            ? null
            : SharedFiles.None.Update(disks, SetRoster.Merge(rosters)).Find(SharedFiles.ClusterSecret);
    }

    private async Task<(SetFolder, FolderFacts)[]> LockAsync()
    {
        bool[] isUsed = Array.ConvertAll(await _folders.SurveyAsync(), facts => !facts.IsBlank);
        SetFolder[] used = [.. _folders.All.Where((_, i) => isUsed[i])];
        List<(SetFolder, FolderFacts)> disks = [];
        foreach (SetFolder folder in used)
        {
            await folder.LockAsync();
            FolderFacts facts = await folder.SurveyAsync(readsMap: true);
            string? fault = facts switch
            {
                { Label.Roster.Disks.Count: var count } when count > _folders.All.Count =>
                    $"is one of {count} disks: name all their folders",
                { Kind: FolderKind.Labelled } => null,
                { Kind: FolderKind.SingleStore, Layout: { } map } when !options.Plan.HasOwnMap
                    && ClusterSeeds.AllNodes(map).Any(node => ClusterSeeds.IdOf(node) != DevLayout.Node) =>
                    "belongs to a process that starts with --config: name only that file",
                { Kind: FolderKind.SingleStore } when _folders.All.Count == 1 => null,
                _ => facts.State,
            };
            disks.Add(fault is null
                ? (folder, facts)
                : throw new StartupException($"{folder.Path} {fault}. Nothing was changed."));
        }

        return disks is [] ? throw new StartupException("the folders hold no store. Nothing was changed.") : [.. disks];
    }
}
