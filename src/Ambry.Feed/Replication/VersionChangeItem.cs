using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Targets;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>Sends a <see cref="VersionChange"/>. Its failure is recorded as a dead letter.</summary>
internal sealed class VersionChangeItem(
    ReplicaRoute route, BucketRecord bucket, FeedRecord record, VersionChange change)
    : TargetItem(bucket.Id, bucket.Name, record.Key, record)
{
    private DeadLetters Letters => route.Running.Letters;

    /// <summary>Returns null for a letter of another kind.</summary>
    public static VersionChange? TryParse(DeadLetter letter)
    {
        try
        {
            return JsonNode.Parse(letter.Message.Body.Span)!["Change"].Deserialize<VersionChange>();
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public override async Task<bool> SendAsync(bool isAhead, CancellationToken token)
    {
        if (change.IsHeldAt(route.Known))
        {
            await Letters.EnsureAsync(ToMessage(), HeldDeletions.Cause, token);
            return false;
        }

        try
        {
            FeedPosition? inOrderAt = isAhead || IsOvertaken || Cause is not null ? null : Record!.Position;
            bool hasSent = await change.SendAsync(route.Services, route.Target, route.Known, inOrderAt, token);
            if (hasSent)
            {
                route.Services.Metrics.Attempted(route.Known.Name, "sent");
            }

            if (IsRecorded)
            {
                await Letters.RemoveAsync(Letters.NameOf(ToMessage()), token);
            }

            return hasSent;
        }
        catch (S3ClientException refusal) when (!TargetAwayException.IsShownBy(refusal))
        {
            throw VersionSender.Classify(refusal);
        }
    }

    public override Task RecordFailureAsync(CancellationToken token) => Letters.EnsureAsync(ToMessage(), Cause!, token);

    private EventMessage ToMessage()
    {
        string name = change.Kind == VersionChangeKind.Deletion ? "s3:ObjectRemoved:Delete" : "s3:ObjectTagging:Put";
        var message = new EventMessage(
            $"{change.Shard}-{change.Sequence:x16}", name, $"{BucketName}/{change.Key}", Record!.Time, default);
        JsonNode letter = JsonNode.Parse(DeadLetter.BodyOf(message))!;
        letter["Change"] = JsonSerializer.SerializeToNode(change);
        return message with { Body = JsonSerializer.SerializeToUtf8Bytes(letter) };
    }
}
