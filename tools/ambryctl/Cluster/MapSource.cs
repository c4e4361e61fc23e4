using Ambry.ClusterMap;

namespace Ambry.Control.Cluster;

/// <summary>Reads and writes the map of a file or a running cluster.</summary>
internal interface IMapSource : IDisposable
{
    /// <summary>Null for a file.</summary>
    ClusterNodes? Nodes { get; }

    /// <exception cref="IOException">The map could not be read.</exception>
    Task<ClusterLayout> ReadAsync(CancellationToken token);

    /// <summary>True when the new map has become current.</summary>
    Task<bool> WriteAsync(ClusterLayout from, ClusterLayout to, CancellationToken token);
}

internal sealed class FileMapSource(string path, ControlStreams io) : IMapSource
{
    public ClusterNodes? Nodes => null;

    public Task<ClusterLayout> ReadAsync(CancellationToken token) => MapFile.ReadAsync(path, token);

    public async Task<bool> WriteAsync(ClusterLayout from, ClusterLayout to, CancellationToken token)
    {
        await MapFile.WriteAsync(path, to, token);
        io.Result.Set("version", to.Version);
        io.Output.WriteLine($"{path}: {EditText.Summary(to)}");
        return true;
    }

    public void Dispose()
    {
    }
}
