using System.Collections.Immutable;

namespace Ambry.Simulator.Store;

/// <summary>The third invariant: a restore from a backup differs from the model only as its report says.</summary>
/// <param name="report">The lines that `ambry restore` has printed.</param>
internal sealed class RestoreJudge(List<KeyModel> keys, List<string> report, TimeSpan backedUpAt, TimeSpan stoppedAt)
{
    /// <summary>The report excepts "the most recent deletes", which the disks do not show yet.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(4);

    public void Expect(StoreContents contents)
    {
        contents.Expect([], keys);
        foreach (KeyModel key in keys)
        {
            ImmutableList<Stored> found = contents[key.Path];
            StoreRun.Demand(
                FindFault(key, found) is null,
                $"After the restore, {key} has [{string.Join(' ', found)}]: {FindFault(key, found)}");
        }
    }

    private static IEnumerable<int> ContentsOf(KeyModel key) => key.Changes.Select(change => change.Before)
        .Concat(key.Possible).SelectMany(versions => versions).Select(version => version.Content).Where(one => one > 0);

    private string? FindFault(KeyModel key, ImmutableList<Stored> found)
    {
        int[] contents = [.. found.Select(version => version.Content)];
        if (contents.Where(content => content > 0).Except(ContentsOf(key)).Any())
        {
            return "it never had that content.";
        }

        // The backup may have missed a change that began before it.
        int missed = key.SettledAt < backedUpAt && key.Pending is null
            ? key.Changes.Count
            : Math.Max(0, key.Changes.FindLastIndex(change => change.At < backedUpAt));
        var later = key.Changes[missed..];
        if (later is [] || (later.TrueForAll(change => change.Kind == ChangeKind.Write) && !IsDoubted(key)))
        {
            return key.Allows(found, keepsIds: later is []) && !contents.Contains(StoreS3.Unreadable)
                ? null
                : "it was only written to since the backup.";
        }

        // No later change excuses the loss of a version that the backup has, and that all changes have kept.
        var states = key.Possible.Concat(later.Select(change => change.Before));
        if (key.IsVersioned && later[0].Before.Except(found).Any(version => states.All(one => one.Contains(version))))
        {
            return "a version of the backup is missing.";
        }

        if (key.Pending is not null || IsDoubted(key) || later.Exists(change => change.Kind == ChangeKind.Link))
        {
            return null;
        }

        // Only deletes remain as an excuse: the most recent ones, markers, and those whose content is compacted.
        int[] live = [.. key.Versions.Select(version => version.Content).Where(content => content > 0)];
        bool isBack = contents.Any(one => one > 0 && !live.Contains(one));
        return live.Except(contents).Any() ? "an acknowledged object is missing."
            : stoppedAt - key.SettledAt > Recent && !IsShared(key) && isBack ? "a deleted object is back."
            : null;
    }

    private bool IsDoubted(KeyModel key) => report.Exists(line => line.Contains(key.Path, StringComparison.Ordinal));

    /// <summary>A copy keeps the blob of its source alive, and that blob names the source.</summary>
    private bool IsShared(KeyModel key) =>
        keys.Exists(other => other != key && ContentsOf(other).Intersect(ContentsOf(key)).Any());
}
