using Ambry.ClusterMap;
using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// What the fragment replicas have said about one blob during one read: its header, or why it cannot be read. No I/O.
/// Not thread safe.
/// </summary>
/// <param name="partition">With its fragment replicas only.</param>
internal sealed class FragmentEvidence(Partition partition, bool includeDeleted)
{
    private readonly List<Replica> _failed = [];
    private readonly List<Replica> _absent = [];
    private bool _isGone;
    private bool _isCorrupt;
    private bool _wasBusy;
    private RouterError _failure;

    /// <summary>Null until a replica has supplied a fragment, and so are the blob's properties.</summary>
    public FragmentHeader? Header { get; private set; }

    public BlobProperties? Properties { get; private set; }

    public ReadOnlyMemory<byte> UserMetadata { get; private set; }

    /// <summary>Whether no further response can matter: there is a tombstone, or fewer than k fragments.</summary>
    public bool IsFinal => (_isGone && !includeDeleted) || Absences > partition.Coding!.Value.Parity;

    /// <summary>An acknowledged blob has more than k fragments, so m cannot be absent.</summary>
    public bool IsUnacknowledged => Absences >= partition.Coding!.Value.Parity;

    /// <summary>The result of a read that did not get its fragments.</summary>
    public FetchResult Failure => new(
        _isGone ? RouterError.NotFound
        : _isCorrupt ? (_failure == RouterError.None ? RouterError.Corrupt : _failure)
        : IsUnacknowledged ? RouterError.NotFound
        : _failure == RouterError.None ? RouterError.Unavailable
        : _failure,
        null,
        IsAbsent: !_isGone && !_isCorrupt && IsUnacknowledged,
        _wasBusy);

    /// <summary>Counts fragment numbers. During a move, both replicas of a number must lack the blob.</summary>
    private int Absences => _absent.Count == 0
        ? 0
        : partition.Replicas.GroupBy(replica => replica.Fragment).Count(same => same.All(_absent.Contains));

    public bool HasFailed(Replica replica) => _failed.Contains(replica);

    /// <summary>Whether a response holds the requested range of the right fragment of this blob.</summary>
    public bool IsIntact(FragmentResponse answer)
    {
        GetBlobResponse response = answer.Response;
        if (!FragmentHeader.TryRead(response.UserMetadata.Span, out FragmentHeader? header)
            || header.Fragment != answer.Replica.Fragment
            || Header?.DescribesSameBlob(header) == false
            || response.Content.Length != Math.Clamp(header.FragmentBytes - answer.Asked.Start, 0, answer.Asked.Length)
            || !(response.Content.IsEmpty || header.Matches(answer.Number, answer.Asked.Start, response.Content.Span)))
        {
            return false;
        }

        if (Header is null)
        {
            Header = header;
            Properties = response.Properties! with { SizeBytes = header.BlobBytes };
            UserMetadata = response.UserMetadata[header.Length..].ToArray();
        }

        return true;
    }

    /// <summary>Records a failure response.</summary>
    public void Report(Replica replica, PeerError error)
    {
        _failed.Add(replica);
        switch (error)
        {
            case PeerError.Deleted or PeerError.Expired:
                _isGone = true;
                break;
            case PeerError.NotFound when ReplicaEligibility.MayVoteNotFound(replica.State):
                _absent.Add(replica);
                break;
            case PeerError.NotFound:
                break;
            case PeerError.Corrupt:
                _isCorrupt = true;
                break;
            default:
                _wasBusy |= error == PeerError.Busy;
                _failure = RouterErrorMap.Combine(_failure, RouterErrorMap.Of(error));
                break;
        }
    }
}
