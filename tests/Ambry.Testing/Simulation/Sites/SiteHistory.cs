using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using Ambry.Protocol;
using Ambry.Router;
using static Ambry.Testing.Simulation.Sites.SiteWorld;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>
/// Sees every applied command of every site with the versions of its key before and after. It notes the changes of
/// clients, and checks those of merges at once. It uses none of the merge rules. For one thread only.
/// </summary>
internal sealed class SiteHistory(SiteWorld world)
{
    /// <summary>A key with this prefix is written once, and renamed at most once.</summary>
    public const string OldPrefix = "old-";

    public const string NewPrefix = "new-";

    private readonly Dictionary<SimulatedSite, View> _views = [];
    private readonly List<ClientChange> _changes = [];

    /// <summary>By reference id.</summary>
    public Dictionary<Guid, VersionHistory> Versions { get; } = [];

    public int Tick => _changes.Count;

    public int Merges { get; private set; }

    public int Purges { get; private set; }

    public int Revivals { get; private set; }

    public static string Describe(ObjectVersion version) => FormattableString.Invariant(
        $"{(version.IsNull ? "null " : "")}{version.Number:x} {(version.IsDeleteMarker ? "marker" : version.ETag)}");

    public static string TagsOf(ObjectVersion version) => string.Join(',', version.Tags);

    public static string AclOf(ObjectVersion version) =>
        Encoding.UTF8.GetString(version.Fields.Find(VersionFields.Access).GetValueOrDefault().Span);

    public static ulong LifeOf(ObjectVersion version) => VersionStamps.Of(version).Life;

    /// <summary>The versions that a site's undo keeps at this moment.</summary>
    public static List<ObjectVersion> RowsOf(SimulatedSite site) =>
    [
        .. site.Store.States.SelectMany(state => state.Items()).Where(item => item.Key.Span[0] == StateKeys.TrashTable)
            .Select(item => TrashCodec.Row(item.Key.Span, item.Value))
            .Where(row => !row.IsReturned).Select(row => row.Version),
    ];

    /// <summary>The versions of each key of a site, newest first.</summary>
    public IReadOnlyDictionary<string, ObjectVersion[]> KeysOf(SimulatedSite site) => _views[site].Keys;

    /// <summary>Begins to follow the site's present store.</summary>
    public void Watch(SimulatedSite site)
    {
        var view = _views[site] = new View(site);
        foreach (var (state, log) in site.Store.States.Zip(site.Store.Logs))
        {
            _ = world.WatchAsync(ReadAsync(view, state, state.Items().Select(item => item.Key), command: null));
            state.OnApplied = changes => _ = world.WatchAsync(ApplyAsync(view, state, log.NewestBatch, changes));
        }
    }

    /// <summary>Stops following the site's present store.</summary>
    /// <param name="lostSince">The tick from which the changes of the site's clients may be lost.</param>
    public void Forget(SimulatedSite site, int? lostSince)
    {
        foreach (var state in site.Store.States)
        {
            state.OnApplied = null;
        }

        foreach (var change in _changes.Where(one => one.Site == site && one.Tick >= lostSince))
        {
            change.MayBeLost = true;
        }
    }

    /// <summary>Checks that no part of a version is deleted, and that it has the bytes of its ETag.</summary>
    public async Task CheckContentAsync(SimulatedSite site, ObjectVersion version)
    {
        if (version.IsDeleteMarker)
        {
            return;
        }

        await CheckLiveAsync(version.Blob.Id);
        var read = new MemoryStream();
        await using var reader =
            (await site.Router.OpenReadAsync(version.Blob.Id, 0, version.SizeBytes, ReadScope.Live, default)).Reader;
        while (reader is not null && await reader.ReadAsync(default) is { IsEmpty: false } block)
        {
            read.Write(block.Span);
        }

        Demand(
            read.ToArray().AsSpan().SequenceEqual(world.Contents[version.ETag]),
            $"{site.Name} has wrong bytes for {Describe(version)}");

        async Task CheckLiveAsync(BlobId blob)
        {
            var listed = await site.Router.GetPartsAsync(blob, ReadScope.Live, default);
            Demand(listed.Error != RouterError.NotFound, $"{site.Name} has deleted content of {Describe(version)}");
            foreach (var part in listed.Parts)
            {
                await CheckLiveAsync(part.Id);
            }
        }
    }

    /// <summary>Compliance is stronger than governance, whatever their dates.</summary>
    private static bool IsKept(Retention before, Retention? after, DateTimeOffset now) =>
        before.Until <= now || (after is { } next && (next.IsCompliance == before.IsCompliance
            ? next.Until >= before.Until
            : next.IsCompliance && next.Until > now));

    private static void CheckRename(View view, string name, ObjectVersion[] before)
    {
        string other = name.Replace(OldPrefix, NewPrefix, StringComparison.Ordinal);
        Demand(
            other == name || before.All(one => one.IsDeleteMarker)
            || view.Keys[name].Concat(view.Keys.GetValueOrDefault(other) ?? []).Any(one => !one.IsDeleteMarker),
            $"{view.Site.Name} has the renamed object {name} under neither key");
    }

    private async Task ApplyAsync(
        View view, IShardState state, ReadOnlyMemory<byte> batch, IReadOnlyList<ShardChange> changes)
    {
        if (changes.Any(one => one.Key.Span[0] is StateKeys.ObjectTable or StateKeys.TombstoneTable))
        {
            var command = BatchCodec.Decode(batch.Span).Single();
            Purges += command is PurgeTombstonesCommand ? changes.Count / 2 : 0;
            command = (command as RetainCommand)?.Inner ?? command;
            command = (command as InContextCommand)?.Inner ?? command;
            await ReadAsync(view, state, changes.Select(one => one.Key), command);
        }
    }

    /// <param name="command">Null for the state that a store begins with.</param>
    private async Task ReadAsync(View view, IShardState state, IEnumerable<ReadOnlyMemory<byte>> rows, Command? command)
    {
        var keys = rows.Where(row => row.Span[0] == StateKeys.ObjectTable).Select(row => (
            StateKeys.BucketOf(row.Span),
            new ObjectKey(StateKeys.TryReadName(row.Span, out byte[] key, out _) ? key : default)));
        foreach (var (id, key) in keys.Distinct())
        {
            var bucket = view.Site.Store.BucketCache.Find(id)!;
            string name =
                FormattableString.Invariant($"{bucket.Name}@{bucket.CreatedAt.ToUnixTimeMilliseconds()}/{key}");
            var items = await state.ScanAsync(StateKeys.Object(id, key), StateKeys.OlderEnd(id, key), 10_000, default);
            var before = view.Keys.GetValueOrDefault(name) ?? [];
            var after = view.Keys[name] = [.. items.Select(item => StoredValues.Version(item.Value))];
            Demand(
                after.Zip(after.Skip(1)).All(pair => pair.First.Number > pair.Second.Number)
                && after.Count(one => one.IsNull) <= 1,
                $"{view.Site.Name} has the versions of {name} out of order, or two null versions");
            await (command is null ? Task.CompletedTask : CompareAsync(view, name, before, after, command));
            view.Highest[name] =
                Math.Max(view.Highest.GetValueOrDefault(name), after is [var top, ..] ? top.Number : 0);
        }
    }

    private async Task CompareAsync(
        View view, string name, ObjectVersion[] before, ObjectVersion[] after, Command command)
    {
        var now = (command as MergeVersionCommand)?.Now ?? (command as MergeTombstoneCommand)?.Now;
        var change = now is null ? new ClientChange(view.Site, Tick) : null;
        _changes.AddRange(change is null ? [] : [change]);
        Merges += change is null ? 1 : 0;
        foreach (var id in before.Concat(after).Select(one => one.ReferenceId).Distinct())
        {
            var old = Array.Find(before, one => one.ReferenceId == id);
            var next = Array.Find(after, one => one.ReferenceId == id);
            if (old is not null && next is not null && Summarize(old) == Summarize(next))
            {
                continue;
            }

            world.Trace($"{view.Site.Name} {command.Kind} {name} {Describe((next ?? old)!)}: " + (next is null
                ? "removed"
                : $"{(old is null ? "added" : "changed")} {Summarize(next).Attributes}"));
            if (change is null)
            {
                CheckMerge(view, Versions[id], old, next, now!.Value);
            }
            else
            {
                Note(view, name, (old, next), change, command);
            }

            if (next is null)
            {
                view.RemovedLives[id] = LifeOf(old!);
            }

            await (next is null ? Task.CompletedTask : CheckContentAsync(view.Site, next));
        }

        if (change is null)
        {
            CheckRename(view, name, before);
        }

        static (BlobId, string Attributes) Summarize(ObjectVersion one) =>
            (one.Blob.Id, $"{TagsOf(one)} {AclOf(one)} {Format(ObjectLock.Of(one))} {Format(VersionStamps.Of(one))}");
    }

    private static string Format(ObjectLock held) => held == default ? "" : FormattableString.Invariant(
        $"hold {held.LegalHold}, compliance {held.Retention?.IsCompliance} until {held.Retention?.Until:s}");

    private static string Format(VersionStamps stamps) => stamps == default ? "" : FormattableString.Invariant(
        $"life {stamps.Life}, stamps {stamps.Newest:x} {stamps.Hold:x} {stamps.Retention:x} {stamps.Bypass:x}");

    private void Note(
        View view, string name, (ObjectVersion? Old, ObjectVersion? Next) states, ClientChange change, Command command)
    {
        var (old, next) = states;
        if (old is null && command is ReturnVersionCommand)
        {
            var returned = Versions[next!.ReferenceId];
            Demand(
                (returned.Name, returned.Version.Number) == (name, next.Number),
                $"a version returns to another place at {view.Site.Name}: {returned}");
            returned.Returns.Add((change, LifeOf(next)));

            // A store counts no lives before it has a peer, and its own order decides.
            if (_views.Count == 1 && LifeOf(next) == 0)
            {
                returned.Removals.Clear();
            }

            return;
        }

        if (old is null)
        {
            Demand(
                next!.Number > view.Highest.GetValueOrDefault(name),
                $"a write of {name} at {view.Site.Name} precedes a version that the site has had");
            Versions.Add(next.ReferenceId, new VersionHistory(name, next, change));
            return;
        }

        var history = Versions[old.ReferenceId];
        history.IsBypassed |= command is SetLockCommand { Check.BypassesGovernance: true }
            or DeleteVersionCommand { Check.BypassesGovernance: true };
        if (next is null)
        {
            history.Removals.Add((change, LifeOf(old)));
        }
        else
        {
            history.Updates.Add((change, old, next));
        }
    }

    private void CheckMerge(
        View view, VersionHistory history, ObjectVersion? old, ObjectVersion? next, DateTimeOffset now)
    {
        string what = $"a merge at {view.Site.Name}";
        if (old is null)
        {
            Demand(
                !view.RemovedLives.TryGetValue(next!.ReferenceId, out ulong life) || LifeOf(next) > life,
                $"{what} brings back a removed version: {history}");
            return;
        }

        var (before, after) = (ObjectLock.Of(old), next is null ? default : ObjectLock.Of(next));
        ulong heldAt = VersionStamps.Of(old).Hold;
        Demand(
            before.LegalHold != true || after.LegalHold == true || history.Updates.Exists(
                one => ObjectLock.Of(one.After).LegalHold == false && VersionStamps.Of(one.After).Hold > heldAt),
            $"{what} {(next is null ? "removes a locked version" : "lifts a legal hold")}: {history}");
        Demand(
            before.Retention is not { } retention || IsKept(retention, after.Retention, now)
            || (!retention.IsCompliance && history.IsBypassed),
            $"{what} {(next is null ? "removes a locked version" : "weakens a retention")}: {history}");
        if (next is not null && LifeOf(next) > LifeOf(old) && !history.IsRevived
            && !history.Returns.Exists(one => one.Life == LifeOf(next)))
        {
            Demand(after.Protects(new LockCheck(now)), $"{what} keeps a deleted version without a lock: {history}");
            history.IsRevived = true;
            Revivals++;
        }
    }

    /// <summary>The state of one site since it began or was restored.</summary>
    private sealed record View(SimulatedSite Site)
    {
        public Dictionary<string, ObjectVersion[]> Keys { get; } = [];

        /// <summary>The highest number that each key has had.</summary>
        public Dictionary<string, ulong> Highest { get; } = [];

        public Dictionary<Guid, ulong> RemovedLives { get; } = [];
    }
}
