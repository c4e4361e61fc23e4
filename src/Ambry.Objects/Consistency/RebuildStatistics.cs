using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Discovers the buckets. Buckets with the same name are distinguished by creation time or, if the blobs lack that, by
/// their increasing ids. The newest gets the name. An earlier one gets another name, because undo or a copy may have
/// kept its objects live. Not thread safe.
/// </summary>
internal sealed class RebuildStatistics
{
    private readonly Dictionary<string, BucketFacts> _buckets = new(StringComparer.Ordinal);

    private readonly Dictionary<(string Name, DateTimeOffset CreatedAt), BucketFacts> _dated = [];

    public long Roots { get; private set; }

    /// <summary>In order of their names. Earlier buckets come last, because an owner's buckets are limited.</summary>
    public IEnumerable<BucketFacts> Buckets =>
        _buckets.Values.OrderBy(b => b.FormerName is not null).ThenBy(b => b.Name, StringComparer.Ordinal);

    public void Add(ObjectBlobMetadata root, DateTimeOffset createdAt)
    {
        Roots++;
        if (!_buckets.TryGetValue(root.BucketName, out var facts))
        {
            _buckets[root.BucketName] = facts = new BucketFacts(root.BucketName);
        }

        facts.Add(root, createdAt);
        if (root.BucketCreatedAt != default)
        {
            if (!_dated.TryGetValue((root.BucketName, root.BucketCreatedAt), out var dated))
            {
                _dated[(root.BucketName, root.BucketCreatedAt)] = dated = new BucketFacts(root.BucketName);
            }

            dated.Add(root, createdAt);
        }
    }

    /// <summary>Gives each earlier bucket a free name, newest first. Call it once, after all blobs.</summary>
    public void NameEarlierBuckets()
    {
        // A name has up to 63 characters.
        const int StemLengthMax = 46;
        foreach (var ofName in _dated.Values.OrderByDescending(one => one.CreatedAt).ToLookup(one => one.Name))
        {
            var (stem, number) = (ofName.Key[..Math.Min(ofName.Key.Length, StemLengthMax)].TrimEnd('.', '-'), 0);
            foreach (var earlier in ofName.Skip(1))
            {
                earlier.FormerName = ofName.Key;
                do
                {
                    earlier.Name = FormattableString.Invariant($"{stem}-earlier-{++number}");
                }
                while (!_buckets.TryAdd(earlier.Name, earlier));
            }
        }
    }

    /// <summary>Leaves the blobs of an earlier bucket without keys.</summary>
    public void LeaveOut(BucketFacts earlier) => _dated.Remove((earlier.FormerName!, earlier.CreatedAt));

    /// <summary>Returns a blob's metadata with the name that its bucket gets.</summary>
    public ObjectBlobMetadata Rename(ObjectBlobMetadata root) =>
        _dated.GetValueOrDefault((root.BucketName, root.BucketCreatedAt)) is { FormerName: not null } earlier
            ? root with { BucketName = earlier.Name }
            : root;

    /// <summary>Whether an object belongs to the newest bucket of its bucket name.</summary>
    public bool IsCurrent(ObjectBlobMetadata root) =>
        _buckets.TryGetValue(root.BucketName, out var facts) && facts.IsCurrent(root);

    public bool HasObjectLock(string bucket) => _buckets[bucket].HasObjectLock;

    /// <summary>The findings for one bucket name.</summary>
    internal sealed class BucketFacts(string name)
    {
        private readonly HashSet<uint> _currentNumbers = [];
        private DateTimeOffset _newest;
        private uint _highest;
        private DateTimeOffset _oldestObject = DateTimeOffset.MaxValue;

        public string Name { get; set; } = name;

        /// <summary>Null unless a later bucket has that name.</summary>
        public string? FormerName { get; set; }

        public string Owner { get; private set; } = "";

        public string Region { get; private set; } = "";

        public bool HasObjectLock { get; private set; }

        /// <summary>As stored, or that of its oldest object.</summary>
        public DateTimeOffset CreatedAt => _newest == default ? _oldestObject : _newest;

        public void Add(ObjectBlobMetadata root, DateTimeOffset createdAt)
        {
            if (IsNewer(root))
            {
                // Everything gathered so far belongs to an earlier bucket.
                _newest = root.BucketCreatedAt;
                _highest = root.BucketId;
                _currentNumbers.Clear();
                HasObjectLock = false;
                _oldestObject = DateTimeOffset.MaxValue;
            }

            if (root.BucketCreatedAt == _newest && root.BucketCreatedAt != default)
            {
                _currentNumbers.Add(root.BucketId);
            }

            HasObjectLock |= IsCurrent(root) && root.Fields.Find(VersionFields.Lock) is not null;
            if (IsCurrent(root) && createdAt < _oldestObject)
            {
                _oldestObject = createdAt;
                Owner = root.Owner;
                Region = root.BucketRegion.Length > 0 ? root.BucketRegion : Region;
            }
        }

        public bool IsCurrent(ObjectBlobMetadata root) => root.BucketCreatedAt != default
            ? root.BucketCreatedAt == _newest
            : _newest == default ? root.BucketId == _highest : _currentNumbers.Contains(root.BucketId);

        private bool IsNewer(ObjectBlobMetadata root) => root.BucketCreatedAt != default
            ? root.BucketCreatedAt > _newest
            : _newest == default && root.BucketId > _highest;
    }
}
