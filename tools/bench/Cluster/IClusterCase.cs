namespace Ambry.Bench.Cluster;

/// <summary>One case of `bench cluster`.</summary>
internal interface IClusterCase
{
    string Name { get; }

    Task RunAsync(ClusterContext context, CancellationToken token);
}
