using System.Collections.Immutable;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Writes a peer's buckets into this store. It deletes one only if the group has deleted it and it is empty here. A
/// bucket that cannot follow is noted, and tried again with every page. One caller at a time, except for the notes.
/// </summary>
internal sealed class BucketCopies(SiteServices services, Membership membership)
{
    public const int NotesMax = 20;

    private readonly BucketSteps _steps = new(services);
    private volatile ImmutableSortedDictionary<string, (BucketEntry Entry, string Note)> _open =
        ImmutableSortedDictionary.Create<string, (BucketEntry, string)>(StringComparer.Ordinal);

    public IReadOnlyList<string> Notes =>
        [.. _open.Where(one => one.Value.Note.Length > 0).Take(NotesMax).Select(one => $"{one.Key}: {one.Value.Note}")];

    public async Task CopyAsync(ControlPage page, CancellationToken token)
    {
        var entries = page.Buckets.ToDictionary(one => one.Name);
        var others = page.IsWhole
            ? (await services.Metadata.Control.ListBucketNamesAsync(token)).Select(name => new BucketEntry(name, null))
            : _open.Values.Select(one => one.Entry);
        foreach (var entry in others)
        {
            entries.TryAdd(entry.Name, entry);
        }

        var open = _open.Clear();
        foreach (var entry in entries.Values)
        {
            if (await CopyAsync(entry, token) is { } note)
            {
                open = open.Add(entry.Name, (entry, note));
            }
        }

        _open = open;
    }

    /// <summary>Creates the buckets that a former primary gave the peer, and not this site.</summary>
    public async Task AdoptAsync(IReadOnlyList<BucketEntry> entries, bool isWhole, CancellationToken token)
    {
        var (open, earlier) = (_open.Clear(), isWhole ? [] : _open.Values.Select(one => one.Entry));
        foreach (var (name, state) in entries.Concat(earlier).DistinctBy(one => one.Name))
        {
            // A deletion leaves these three states in this order, so the reads cannot miss it.
            if (state is not null && await services.Metadata.Control.ReadBucketAsync(name, token) is null
                && await _steps.FindClosedAsync(new BucketKey(name, state.Created), token) is null
                && !await services.IsDeletedAsync(new BucketKey(name, state.Created), token))
            {
                var error = (await services.Local.CreateBucketAsync(state.ToSeed(name), token)).Error;
                if (error != MetadataError.BucketExists && NoteOf(error) is { } note)
                {
                    open = open.Add(name, (new BucketEntry(name, state), note));
                }
            }
        }

        _open = open;
    }

    private static string? NoteOf(MetadataError error) => error switch
    {
        MetadataError.None => null,
        MetadataError.TooManyBuckets or MetadataError.TooLarge or MetadataError.InvalidBucketState =>
            $"this site cannot store it as the peer has it: {error}",
        _ => throw new IOException($"a bucket of the peer cannot be stored now: {error}"),
    };

    /// <summary>Returns null once the bucket is as at the primary, and else a note, which may be empty.</summary>
    private async ValueTask<string?> CopyAsync(BucketEntry entry, CancellationToken token)
    {
        var local = await services.Metadata.Control.ReadBucketAsync(entry.Name, token);
        if (local is not null && BucketKey.Of(local).Created != entry.State?.Created)
        {
            if (!await services.IsDeletedAsync(BucketKey.Of(local), token))
            {
                return entry.State is null
                    ? "only this site has it, until the primary takes it over"
                    : "the primary has another bucket of this name; empty one of the two, and delete it";
            }

            if (!await LeftOvers.TryDeleteAsync(services, local, token))
            {
                return "the group has deleted it, but it has objects here; copy or delete them";
            }

            local = null;
        }

        return entry.State is not { } state ? null
            : local is null ? await CreateAsync(entry.Name, state, token)
            : await ConfigureAsync(local, state, token);
    }

    private async ValueTask<string?> CreateAsync(string name, BucketState state, CancellationToken token)
    {
        var key = new BucketKey(name, state.Created);
        if (await services.IsDeletedAsync(key, token))
        {
            return null;
        }

        var closed = await _steps.FindClosedAsync(key, token);
        if (closed is not null && !_steps.IsOver(closed))
        {
            return "";
        }

        // The tombstones that this site had in the bucket are gone.
        foreach (var peer in closed is null ? [] : (await membership.RequireAsync(token)).Peers)
        {
            await Pulling.PeerProgress.ResetAsync(services, peer.Member, token);
        }

        string? note = NoteOf((await services.Local.CreateBucketAsync(state.ToSeed(name), token)).Error);
        if (note is null)
        {
            await _steps.ForgetClosedAsync(key, token);
        }

        return note;
    }

    private async ValueTask<string?> ConfigureAsync(BucketRecord local, BucketState state, CancellationToken token)
    {
        // Object lock needs versioning first.
        var names = local.Settings.Keys.Union(state.Settings.Keys).Where(SharedNames.IsOfBucket)
            .OrderBy(name => name != BucketSettings.Versioning).ThenBy(name => name, StringComparer.Ordinal);
        string? note = null;
        foreach (string name in names)
        {
            byte[]? wanted = state.Settings.GetValueOrDefault(name);
            if (local.Settings.TryGetValue(name, out var present) != wanted is not null || !present.Span.SequenceEqual(
                wanted))
            {
                var value = wanted is null ? default(ReadOnlyMemory<byte>?) : wanted;
                note = NoteOf((await services.Local.SetBucketSettingAsync(local, name, value, token)).Error) ?? note;
            }
        }

        return note;
    }
}
