using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The secrets with which this process authenticates itself and its peers. They can be replaced at run time. Thread
/// safe.
/// </summary>
/// <param name="secrets">One or more. The first creates proofs, and all are accepted.</param>
/// <param name="isRequired">Whether unauthenticated peers are refused. False while a secret is rolled out node by
/// node.</param>
public sealed class PeerSecrets(IReadOnlyList<ClusterSecret> secrets, bool isRequired)
{
    private volatile Known _known = new(secrets);

    public bool IsRequired => isRequired;

    /// <summary>The secret with which this process authenticates.</summary>
    internal ClusterSecret Own => _known.Own;

    /// <summary>The same instance until the secrets are replaced.</summary>
    internal IReadOnlyList<ClusterSecret> All => _known.All;

    public void Replace(IReadOnlyList<ClusterSecret> secrets) => _known = new Known(secrets);

    /// <summary>Returns the secret that matches a proof, or null.</summary>
    internal ClusterSecret? Find(ReadOnlySpan<byte> transcript, ReadOnlySpan<byte> proof)
    {
        ClusterSecret? found = null;
        foreach (ClusterSecret secret in _known.Taken)
        {
            // Tries all secrets, so that timing does not reveal which one matched.
            if (secret.IsProof(transcript, proof))
            {
                found = secret;
            }
        }

        return found;
    }

    private sealed class Known(IReadOnlyList<ClusterSecret> secrets)
    {
        public IReadOnlyList<ClusterSecret> All { get; } = secrets;

        public ClusterSecret Own { get; } = secrets[0];

        /// <summary>The accepted secrets, including the gateway secret derived from each.</summary>
        public ClusterSecret[] Taken { get; } = [.. secrets, .. secrets.Select(secret => secret.ForGateways())];
    }
}
