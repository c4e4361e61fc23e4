using Ambry.Gateway.Replication;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Import.Drives;

/// <summary>
/// Gives a version the state that MinIO's replication had reached, so that only the missing copies are sent. MinIO's
/// copies have the id of their original. Pure.
/// </summary>
internal static class XlReplication
{
    /// <summary>As many as a bucket can have here.</summary>
    private const int DestinationsMax = 8;

    public static ImportedVersion WithCopiesOf(this ImportedVersion imported, SourceBucket bucket, SourceVersion source)
    {
        if (!bucket.IsReplicated || source.Stored?.Record is not { } record)
        {
            return imported;
        }

        var system = record.Entry.IsMarker
            ? record.Entry.Body.ToMap().GetValueOrDefault("DelObj").ToMap().GetValueOrDefault("MetaSys").ToMap()
            : record.System;
        if (system.GetValueOrDefault(XlVersion.Internal + "replica-status").Text == ReplicationStatus.Replica
            || record.Headers.GetValueOrDefault(ReplicationStatus.Header) == ReplicationStatus.Replica)
        {
            return imported with { Replication = new(ChangeCause.Replication, []) };
        }

        ObjectVersion labelled =
            source.ToListed(owner: "") with { Tags = imported.Put?.Tags ?? [], Fields = imported.Put?.Fields ?? [] };
        ulong attributes = ReplicationRules.AttributesOf(labelled);
        List<RemoteCopy> copies = [];
        foreach (string state in system.GetValueOrDefault(XlVersion.Internal + "replication-status").Text.Split(';'))
        {
            if (state.Split(':', '=') is [_, _, _, _, var target, var name, var status])
            {
                ulong destination = ImportedRules.DestinationOf(target, name);
                copies.Add(status is ReplicationStatus.Completed or "COMPLETE"
                    ? new(destination, source.Id ?? VersionIds.Null, attributes, null)
                    : RemoteCopy.OwedByMinio(destination));
            }
        }

        return copies is [] ? imported : imported with { Replication = new(null, [.. copies.Take(DestinationsMax)]) };
    }
}
