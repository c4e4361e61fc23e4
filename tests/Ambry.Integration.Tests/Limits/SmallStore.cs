using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Limits;

/// <summary>`ambry dev` with the heap of a container of 256 MiB, and the object pool/all.</summary>
public sealed class SmallStore : IAsyncLifetime
{
    public AmbryProcess Ambry { get; } = new() { Variables = { ["DOTNET_GCHeapHardLimit"] = "C000000" } };

    public KeyClient Root => new(Ambry, TestServer.AccessKey);

    public async Task InitializeAsync()
    {
        await Ambry.StartAsync();
        await Root.SucceedAsync("PUT /pool");
        await Root.SucceedAsync("PUT /pool/all", [1]);
    }

    public async Task DisposeAsync() => await Ambry.DisposeAsync();
}
