using System.Collections.Immutable;

namespace Ambry.Simulator.Store;

/// <summary>A version of a key.</summary>
/// <param name="Content">0 for a delete marker.</param>
/// <param name="Id">Null without versioning, and while no client has received it.</param>
internal readonly record struct Stored(int Content, string? Id)
{
    public override string ToString() => Content == 0 ? "marker" : $"{Content}";
}

internal enum ChangeKind
{
    /// <summary>Its blob names the key, so a restore can find it.</summary>
    Write,

    /// <summary>A copy or an undo, which writes no blob.</summary>
    Link,

    Delete,
}

/// <summary>
/// What clients have done to one key, and so what the store must have. One change runs at a time. A change with an
/// unknown outcome is the key's last, because it may take effect at any later time.
/// </summary>
internal sealed class KeyModel(string path, bool isVersioned)
{
    /// <summary>Each state that the key has had, from the start of its change to the end of the next one.</summary>
    private readonly List<(TimeSpan From, TimeSpan Until, ImmutableList<Stored> Versions)> _past = [];
    private TimeSpan _since;

    public string Path => path;

    public bool IsVersioned => isVersioned;

    /// <summary>As acknowledged, oldest first.</summary>
    public ImmutableList<Stored> Versions { get; private set; } = [];

    /// <summary>The result of the change that runs, or whose outcome is unknown; otherwise null.</summary>
    public ImmutableList<Stored>? Pending { get; private set; }

    /// <summary>Every change that was begun, with the versions before it.</summary>
    public List<(TimeSpan At, ChangeKind Kind, ImmutableList<Stored> Before)> Changes { get; } = [];

    /// <summary>When its last change was acknowledged.</summary>
    public TimeSpan SettledAt { get; private set; }

    /// <summary>Whether a client has a request for it under way.</summary>
    public bool IsBusy { get; set; }

    public int Current => CurrentOf(Versions);

    public IEnumerable<ImmutableList<Stored>> Possible => Pending is null ? [Versions] : [Versions, Pending];

    public static int CurrentOf(ImmutableList<Stored> versions) => versions is [.., var last] ? last.Content : 0;

    /// <summary>The versions after a write; 0 is a delete without a version id.</summary>
    public ImmutableList<Stored> With(int content) =>
        isVersioned ? Versions.Add(new(content, null)) : content == 0 ? [] : [new(content, null)];

    public void Begin(TimeSpan now, ChangeKind kind, ImmutableList<Stored> result)
    {
        Changes.Add((now, kind, Versions));
        Pending = result;
    }

    /// <param name="id">The id of the version that the change has made, if it made one.</param>
    public void Acknowledge(TimeSpan now, string? id)
    {
        _past.Add((_since, now, Versions));
        _since = Changes[^1].At;
        bool isNew = isVersioned && Pending is [.., { Id: null }];
        Take(now, isNew ? Pending!.SetItem(Pending.Count - 1, Pending[^1] with { Id = id }) : Pending!);
    }

    /// <summary>Continues from what the store has, after a check has explained the difference.</summary>
    public void Take(TimeSpan now, ImmutableList<Stored> versions) =>
        (Versions, Pending, SettledAt) = (versions, null, now);

    /// <summary>Whether the store's versions are possible ones. One that cannot be read matches any object.</summary>
    public bool Allows(IReadOnlyList<Stored> found, bool keepsIds = true) =>
        Possible.Any(versions => Match(versions, found, keepsIds));

    /// <summary>Whether the key may have had these readable versions at some moment of a span.</summary>
    public bool AllowedBetween(TimeSpan first, TimeSpan last, IReadOnlyList<Stored> found) =>
        !found.Any(version => version.Content == StoreS3.Unreadable)
        && _past.Append((From: _since, Until: TimeSpan.MaxValue, Versions))
            .Append(Pending is null ? default : (From: Changes[^1].At, Until: TimeSpan.MaxValue, Versions: Pending))
            .Any(state => state.From <= last && first <= state.Until && Match(state.Versions, found, keepsIds: true));

    public override string ToString() =>
        $"{path} [{string.Join("] or [", Possible.Select(versions => string.Join(' ', versions)))}]";

    private static bool Match(ImmutableList<Stored> versions, IReadOnlyList<Stored> found, bool keepsIds) =>
        versions.Count == found.Count && versions.Zip(found).All(pair =>
            (pair.First.Content == pair.Second.Content
                || (pair.First.Content > 0 && pair.Second.Content == StoreS3.Unreadable))
            && (!keepsIds || pair.First.Id is null || pair.First.Id == pair.Second.Id));
}
