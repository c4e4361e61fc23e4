using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites;

/// <summary>
/// Asks the peers which versions their bucket replication still has to send. Its rules belong to one site, while an
/// expiry at the primary reaches all. Thread safe.
/// </summary>
public sealed class PeerHolds : IReplicationHolds
{
    internal static readonly SiteCall<HeldRequest, HeldReply> Call =
        new("held", HeldJson.Default.HeldRequest, HeldJson.Default.HeldReply, 30);

    private readonly SiteServices _services;
    private readonly Membership _membership;

    internal PeerHolds(SiteServices services, Membership membership) =>
        (_services, _membership) = (services, membership);

    /// <summary>Answers for this site. Set once, before the site's listener opens.</summary>
    public IReplicationHolds? Local { get; set; }

    public async ValueTask<IReadOnlyList<int>> FindHeldAsync(
        BucketRecord bucket, IReadOnlyList<(ObjectKey Key, ObjectVersion Version)> versions, CancellationToken token)
    {
        if (bucket.Versioning == VersioningMode.Off || await _membership.FindAsync(token) is not { } view)
        {
            return [];
        }

        var request = new HeldRequest(
            BucketKey.Of(bucket),
            [.. versions.Select(one => new HeldName(one.Key.Bytes.ToArray(), VersionRef.Of(one.Version).Number))]);
        var replies = await Task.WhenAll(view.Peers.Select(peer => AskAsync(peer, request, token)));
        return [.. replies.SelectMany(reply => reply.Held).Distinct()];
    }

    /// <summary>In a bucket with rules, a version that has not reached this site yet is held too.</summary>
    internal async ValueTask<HeldReply> AnswerAsync(HeldRequest request, CancellationToken token)
    {
        List<int> held = [];
        if (await _services.FindBucketAsync(request.Bucket, token) is { } bucket
            && bucket.HasSetting(BucketSettingNames.Replication))
        {
            foreach (var (index, name) in request.Names.Index())
            {
                var key = new ObjectKey(name.Key);
                var version = await _services.Sites.FindVersionAsync(bucket, key, new VersionRef(name.Number), token);
                if (version is null || Local is null
                    || await Local.FindHeldAsync(bucket, [(key, version)], token) is not [])
                {
                    held.Add(index);
                }
            }
        }

        return new HeldReply(held);
    }

    private static async Task<HeldReply> AskAsync(SiteClient peer, HeldRequest request, CancellationToken token)
    {
        try
        {
            return await peer.CallAsync(Call, request, token);
        }
        catch (SiteRefusedException refusal)
            when (refusal.Message.Contains("lacks an operation", StringComparison.Ordinal))
        {
            // An earlier release holds nothing back, and only these words identify it.
            return new HeldReply([]);
        }
    }
}

internal sealed record HeldRequest(BucketKey Bucket, IReadOnlyList<HeldName> Names);

/// <param name="Number">Null for the null version.</param>
internal sealed record HeldName(byte[] Key, ulong? Number);

/// <param name="Held">Indexes into the request's names.</param>
internal sealed record HeldReply(IReadOnlyList<int> Held);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HeldRequest))]
[JsonSerializable(typeof(HeldReply))]
internal sealed partial class HeldJson : JsonSerializerContext;
