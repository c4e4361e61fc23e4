using System.Collections.Immutable;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// The versions of one peer that could not be merged. Only a retry, which reads the present state, removes one. Thread
/// safe, guarded by <c>_gate</c>.
/// </summary>
internal sealed class FailureList(PeerProgress stored)
{
    /// <summary>With keys of the greatest length, the list takes 1.5 MB of its setting.</summary>
    public const int CountMax = 1000;

    /// <summary>Further room for the first failures of each bucket, so that one bucket cannot take it all.</summary>
    private const int Reserve = 200;

    private const int ReserveOfBucket = 20;

    private readonly Lock _gate = new();
    private readonly List<FailedVersion> _failed = [.. stored.Failed];
    private volatile ImmutableSortedDictionary<string, long>? _unlisted = stored.Unlisted;

    public bool IsEmpty => Read().Count == 0 && _unlisted is not { Count: > 0 };

    /// <inheritdoc cref="PeerProgress.Unlisted"/>
    public ImmutableSortedDictionary<string, long>? Unlisted => _unlisted;

    /// <summary>Whether so many listed versions have arrived that the unlisted ones are worth a comparison.</summary>
    public bool HasRoomAgain => Read() is { Count: < CountMax + Reserve } listed && _unlisted?.Keys.Any(
        bucket => listed.Count < CountMax / 2 || listed.All(one => one.Name.Bucket.Name != bucket)) == true;

    public IReadOnlyList<FailedVersion> Read()
    {
        lock (_gate)
        {
            return [.. _failed];
        }
    }

    /// <param name="cause">Null for a version that was merged.</param>
    public void Report(VersionKey name, string? cause, bool ofRemovals)
    {
        if (cause is not null)
        {
            Add(new FailedVersion(name, cause, ofRemovals));
        }
    }

    public void Add(FailedVersion failed)
    {
        var (bucket, key, number) = failed.Name;
        lock (_gate)
        {
            bool wasListed = _failed.RemoveAll(one => one.Name.Bucket == bucket && one.IsDeletion == failed.IsDeletion
                && (one.IsDeletion || (one.Name.Number == number && one.Name.Key.AsSpan().SequenceEqual(key)))) > 0;
            if (wasListed || _failed.Count < CountMax || (_failed.Count < CountMax + Reserve
                && _failed.Count(one => one.Name.Bucket == bucket) < ReserveOfBucket))
            {
                _failed.Add(failed);
                return;
            }

            var counts = _unlisted ?? ImmutableSortedDictionary<string, long>.Empty;
            _unlisted = counts.SetItem(bucket.Name, counts.GetValueOrDefault(bucket.Name) + 1);
        }
    }

    /// <summary>Removes retried entries. One that has failed again is a new entry by now, and stays.</summary>
    public void Remove(IEnumerable<FailedVersion> retried)
    {
        var gone = new HashSet<FailedVersion>(retried, ReferenceEqualityComparer.Instance);
        lock (_gate)
        {
            _failed.RemoveAll(gone.Contains);
        }
    }
}
