namespace Ambry.Bench.Peers;

/// <summary>How to run another S3 server as a single node.</summary>
internal interface IPeer
{
    string Name { get; }

    /// <summary>The executable's name in PATH.</summary>
    string Program { get; }

    /// <summary>The argument that makes it print its version.</summary>
    string VersionArgument { get; }

    /// <summary>What it syncs before it acknowledges a PUT, by default and with its sync setting.</summary>
    string Durability { get; }

    Task<PeerProcess> StartAsync(string folder, bool isSynced, CancellationToken token);

    /// <summary>Makes the started server accept the keys, and creates the bucket.</summary>
    Task PrepareAsync(PeerProcess server, string folder, bool isSynced, CancellationToken token);
}
