using Ambry.Faults.Load;
using Ambry.Faults.Plans;

namespace Ambry.Faults.Targets;

/// <summary>A cluster that supports injecting and reverting faults.</summary>
internal interface IFaultTarget : IAsyncDisposable
{
    /// <summary>Where its S3 clients connect.</summary>
    IReadOnlyList<S3Endpoint> Gateways { get; }

    IReadOnlyList<TargetNode> Nodes { get; }

    /// <summary>Begins a fault; <see cref="EndAsync"/> reverts it.</summary>
    /// <exception cref="FaultException">The fault cannot be injected.</exception>
    Task BeginAsync(FaultKind kind, string node, CancellationToken token);

    /// <exception cref="FaultException">The node does not recover.</exception>
    Task EndAsync(FaultKind kind, string node, CancellationToken token);
}

/// <summary>Aborts the run: a fault could not be injected or reverted, or the cluster does not respond.</summary>
internal sealed class FaultException(string message, Exception? inner = null) : Exception(message, inner);
