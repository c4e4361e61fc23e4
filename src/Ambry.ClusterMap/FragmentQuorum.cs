using System.Numerics;
using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>
/// The write rule of a coded partition: k distinct fragments must outlive the loss of any one failure domain. A fixed
/// quorum of k + 1 would lose a blob with a machine that holds two of them. Immutable.
/// </summary>
public sealed class FragmentQuorum
{
    private readonly Replica[] _replicas;

    // For each replica, the index of the first replica in its domain.
    private readonly int[] _domains;

    /// <param name="replicas">A partition's replicas in all states. The full ones are ignored.</param>
    public FragmentQuorum(ErasureCode code, IEnumerable<Replica> replicas)
    {
        Code = code;
        _replicas = [.. replicas.Where(replica => replica.Fragment is not null)];
        Domain = Fits(FailureDomain.Rack) ? FailureDomain.Rack
            : Fits(FailureDomain.Machine) ? FailureDomain.Machine
            : FailureDomain.Node;
        string[] names = Array.ConvertAll(_replicas, replica => replica.NameIn(Domain));
        _domains = Array.ConvertAll(names, name => Array.IndexOf(names, name));
    }

    public ErasureCode Code { get; }

    /// <summary>The widest domain of which none holds more than m of the fragments.</summary>
    public FailureDomain Domain { get; }

    /// <summary>Whether a blob is safe if exactly the selected replicas store their fragments.</summary>
    public bool IsMetBy(Func<Replica, bool> isStored)
    {
        Span<uint> numbers = stackalloc uint[_replicas.Length];
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = isStored(_replicas[i]) ? 1u << _replicas[i].Fragment!.Value.Number : 0;
        }

        foreach (int lost in _domains)
        {
            uint left = 0;
            for (int i = 0; i < numbers.Length; i++)
            {
                left |= _domains[i] == lost ? 0 : numbers[i];
            }

            if (BitOperations.PopCount(left) < Code.Data)
            {
                return false;
            }
        }

        return numbers.Length > 0;
    }

    private bool Fits(FailureDomain domain) => _replicas.GroupBy(replica => replica.NameIn(domain))
        .All(group => group.DistinctBy(replica => replica.Fragment).Count() <= Code.Parity);
}
