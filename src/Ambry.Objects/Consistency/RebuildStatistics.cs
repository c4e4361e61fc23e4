using Ambry.Metadata;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Discovers the buckets. Buckets with the same name are distinguished by creation time or, if the blobs lack that, by
/// their increasing ids. The newest wins: a bucket is empty when it is deleted, so an earlier bucket's blobs were
/// deleted or are kept for a copy elsewhere. Not thread safe.
/// </summary>
internal sealed class RebuildStatistics
{
    private readonly Dictionary<string, BucketFacts> _buckets = new(StringComparer.Ordinal);

    public long Roots { get; private set; }

    /// <summary>In order of their names.</summary>
    public IEnumerable<BucketFacts> Buckets => _buckets.Values.OrderBy(b => b.Name, StringComparer.Ordinal);

    public void Add(ObjectBlobMetadata root, DateTimeOffset createdAt)
    {
        Roots++;
        if (!_buckets.TryGetValue(root.BucketName, out var facts))
        {
            _buckets[root.BucketName] = facts = new BucketFacts(root.BucketName);
        }

        facts.Add(root, createdAt);
    }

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

        public string Name => name;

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
