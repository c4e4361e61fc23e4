using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>The request that a read sends to each replica, and the checks on a response. Immutable.</summary>
/// <param name="ExactLength">The required length, or null for any. Another length counts as corruption.</param>
/// <param name="AnswerBytes">The budget bytes of one response. The caller has reserved them once.</param>
internal sealed record FetchRequest(GetBlobRequest Get, int? ExactLength, int AnswerBytes)
{
    /// <summary>The blob's size, if the caller knows it. It saves a read of fragments one round trip.</summary>
    public int? BlobBytes { get; init; }

    /// <summary>Whether the caller accepts <see cref="FetchResult.Pieces"/>.</summary>
    public bool TakesPieces { get; init; }

    public ReadSize Size => ReadLatencies.SizeOf(AnswerBytes);

    /// <summary>The extra time allowed for a large response.</summary>
    public TimeSpan TransferTime => SlowLink.TimeOf(AnswerBytes);

    /// <param name="attempt">Null outside a race.</param>
    public async ValueTask<GetBlobResponse> AskAsync(
        RouterServices services, Replica replica, FetchAttempt? attempt, CancellationToken token)
    {
        try
        {
            return await services.Peers.GetAsync(replica.Node, Get, token);
        }
        catch (RequestWithdrawnException)
        {
            attempt?.WasUnderWay = true;
            return new GetBlobResponse(PeerError.Unreachable);
        }
        catch (OperationCanceledException)
        {
            return new GetBlobResponse(PeerError.Unreachable);
        }
        catch (Exception e)
        {
            Log.PeerThrew(services.Logger, replica.Node, replica.Partition, e);
            return new GetBlobResponse(PeerError.Internal);
        }
    }

    /// <summary>Tells the failure detector and the latencies how an attempt ended.</summary>
    public void Learn(RouterServices services, FetchAttempt attempt, PeerError error)
    {
        TimeSpan took = services.Time.GetElapsedTime(attempt.StartedAt);
        if (attempt.WasUnderWay
            || (attempt.WasAborted && took < services.Latencies.GetPatience(attempt.IsLocal, Size)))
        {
            // The attempt was aborted too early to indicate the replica's health.
            return;
        }

        services.Report(attempt.Replica, error, attempt.StartedAt);
        if (error == PeerError.None)
        {
            services.Latencies.Record(attempt.Replica.Node, attempt.IsLocal, Size, took);
        }
    }

    public PeerError CheckBlock(RouterServices services, Replica replica, GetBlobResponse response)
    {
        if (response.Error != PeerError.None || ExactLength is null || response.Content.Length == ExactLength)
        {
            return response.Error;
        }

        Log.WrongLength(
            services.Logger, replica.Partition, replica.Node, Get.Id, response.Content.Length, ExactLength.Value);
        return PeerError.Corrupt;
    }
}
