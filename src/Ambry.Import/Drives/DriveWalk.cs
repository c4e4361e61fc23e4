using System.Collections.Concurrent;
using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Import.Drives;

/// <summary>
/// Lists the keys on MinIO's drives in byte order, also those below another key. A walk holds one folder's names for
/// each level. Calls block. Thread safe.
/// </summary>
internal sealed class DriveWalk(DriveLayout layout)
{
    private const int KeptStepsMin = 2_000;
    private const int KeptFoldersMax = 4;

    // Each page of a listing would sort a large folder again. While MinIO is stopped, names can only vanish.
    private readonly ConcurrentDictionary<string, Step[]> _large = [];

    /// <summary>With the delimiter '/', one key stands for all those of a folder.</summary>
    /// <param name="prefix">Empty, or a folder with its '/'.</param>
    public IEnumerable<SourceVersion> List(string bucket, string prefix, SourceQuery query, CancellationToken token)
    {
        Step[] steps = StepsOf(bucket, prefix);
        var first = new Step(query.After.CompareTo(query.Prefix) > 0 ? query.After : query.Prefix, Descends: false);
        int start = Array.BinarySearch(steps, first);

        // The step before may be the folder in which the walk begins.
        foreach ((ObjectKey key, bool descends) in steps.Skip(start < 0 ? ~start - 1 : start))
        {
            token.ThrowIfCancellationRequested();
            bool isWithin = key.Span.StartsWith(query.Prefix.Span);
            if (!isWithin && key.CompareTo(query.Prefix) > 0)
            {
                yield break;
            }

            IEnumerable<SourceVersion> found = [];
            if (!descends && isWithin && key.CompareTo(query.After) > 0)
            {
                found = layout.ListKey(bucket, $"{key}")
                    .Where(version => !query.IsCurrentOnly || version is { IsLatest: true, IsMarker: false });
            }
            else if (descends && (key.CompareTo(first.Key) > 0 || first.Key.Span.StartsWith(key.Span)))
            {
                bool isRolledUp = isWithin && key != query.Prefix && query.Delimiter.Span is [(byte)'/'];
                found = List(bucket, $"{key}", query, token);
                if (isRolledUp)
                {
                    found = found.Take(1);
                }
            }

            foreach (SourceVersion version in found)
            {
                yield return version;
            }
        }
    }

    private Step[] StepsOf(string bucket, string prefix)
    {
        string folder = $"{bucket}/{prefix}"[..^1];
        if (_large.TryGetValue(folder, out Step[]? steps))
        {
            return steps;
        }

        steps =
        [
            .. layout.Sets.SelectMany(set => set.ListFolders(folder)).SelectMany(names => names).Distinct()
                .SelectMany(name => (Step[])
                [
                    new(DriveLayout.ToKey(XlMeta.KeyOf(prefix + name)), Descends: false),
                    new(DriveLayout.ToKey($"{prefix}{name}/"), Descends: true),
                ]),
        ];
        Array.Sort(steps);
        if (steps.Length >= KeptStepsMin)
        {
            _large[folder] = steps;
            foreach (var small in _large.ToArray().OrderByDescending(one => one.Key == folder)
                .ThenByDescending(one => one.Value.Length).Skip(KeptFoldersMax))
            {
                _large.TryRemove(small);
            }
        }

        return steps;
    }

    /// <summary>Each folder may be a key, and may have keys below it.</summary>
    private readonly record struct Step(ObjectKey Key, bool Descends) : IComparable<Step>
    {
        public int CompareTo(Step other) =>
            Key.CompareTo(other.Key) is not 0 and var order ? order : Descends.CompareTo(other.Descends);
    }
}
