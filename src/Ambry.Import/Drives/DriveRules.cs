using System.Xml.Linq;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Import.Drives;

/// <summary>A bucket's notification and replication rules as MinIO has stored them. Immutable.</summary>
/// <param name="Targets">The JSON of its remote targets, with their secrets. A MinIO with a KMS encrypts it.</param>
internal sealed record DriveRules(XElement? Notification, XElement? Replication, byte[] Targets)
{
    /// <summary>What its versioning and its lifecycle rules lose here.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>The names of the two settings, as far as they have rules.</summary>
    public IEnumerable<string> Kinds =>
        new[] { (BucketSettings.Notification, Notification), (BucketSettingNames.Replication, Replication) }
            .Where(one => !string.IsNullOrWhiteSpace(one.Item2?.Value)).Select(one => one.Item1);
}
