namespace Ambry.Bench.Crowd;

/// <summary>A group of identical clients, each with its own rate limit.</summary>
/// <param name="ObjectBytes">The size of the object that each client repeatedly reads or writes.</param>
/// <param name="BytesPerSecond">The rate per client.</param>
internal sealed record CrowdShape(string Name, bool IsUpload, int Clients, long ObjectBytes, int BytesPerSecond)
{
    public static readonly CrowdShape[] All =
    [
        new("readers-4", IsUpload: false, 1000, 4 << 20, 32 << 10),
        new("readers-64", IsUpload: false, 1000, 64 << 20, 32 << 10),
        new("uploads-slow", IsUpload: true, 1000, 64 << 20, 32 << 10),
        new("uploads-fast", IsUpload: true, 300, 1 << 30, 1 << 20),
    ];

    public override string ToString() =>
        $"{Clients} {(IsUpload ? "uploads" : "readers")} of {ObjectBytes >> 20} MiB, "
            + $"{BytesPerSecond >> 10} KiB/s each";
}
