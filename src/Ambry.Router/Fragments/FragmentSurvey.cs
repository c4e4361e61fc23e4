using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>What all fragment replicas together have of one live blob.</summary>
/// <param name="Error">None if they have k distinct fragments; otherwise the error of a read.</param>
/// <param name="Properties">Null if no replica has a fragment, or one has a tombstone. The size is that of the blob's
/// own content, also for a composite.</param>
public sealed record FragmentSurvey(RouterError Error, BlobProperties? Properties, ReadOnlyMemory<byte> UserMetadata)
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(10);

    /// <summary>Asks every replica for its header, and waits until k have one or all have answered.</summary>
    /// <param name="partition">With its fragment replicas only.</param>
    internal static async ValueTask<FragmentSurvey?> RunAsync(
        RouterServices services, Partition partition, BlobId id, CancellationToken token)
    {
        var evidence = new FragmentEvidence(partition, includeDeleted: false);
        var numbers = new HashSet<int>();
        using var requests = new FragmentRequests(services, new FetchRequest(new GetBlobRequest(id), null, 0));
        foreach (Replica replica in partition.Replicas)
        {
            requests.Start(replica, 0, 0);
        }

        while (requests.Outstanding > 0 && numbers.Count < partition.Coding!.Value.Data)
        {
            if (await requests.TakeAsync(Wait, token) is not { } answer)
            {
                continue;
            }

            using GetBlobResponse response = answer.Response;
            if (response.Error is PeerError.Deleted or PeerError.Expired)
            {
                return new FragmentSurvey(RouterError.NotFound, null, default);
            }

            if (response.Error == PeerError.None && evidence.IsIntact(answer))
            {
                numbers.Add(answer.Number);
            }
            else
            {
                evidence.Report(answer.Replica, response.Error == PeerError.None ? PeerError.Corrupt : response.Error);
            }
        }

        RouterError error = numbers.Count < partition.Coding!.Value.Data ? evidence.Failure.Error : RouterError.None;
        return new FragmentSurvey(error, evidence.Properties, evidence.UserMetadata);
    }
}
