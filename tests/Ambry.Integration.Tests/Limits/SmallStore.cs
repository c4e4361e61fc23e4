using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Limits;

/// <summary>`ambry server DIR` with the heap of a container of 256 MiB, and the object pool/all.</summary>
public sealed class SmallStore : IAsyncLifetime
{
    public AmbryProcess Ambry { get; } = new() { Variables = { ["DOTNET_GCHeapHardLimit"] = "C000000" } };

    public KeyClient Root => new(Ambry, TestServer.AccessKey);

    public async Task InitializeAsync()
    {
        Ambry.Variables["HOME"] = Path.Combine(Ambry.DataFolder, "home");
        Ambry.Variables["MINIO_ROOT_USER"] = TestServer.AccessKey;
        Ambry.Variables["MINIO_ROOT_PASSWORD"] = TestServer.SecretKey;
        Ambry.CommandLine =
        [
            "server", Path.Combine(Ambry.DataFolder, "data"), "--segment-size=8MiB",
            $"--address=127.0.0.1:{Ambry.Port}", $"--console-address=127.0.0.1:{Ambry.AdminPort}",
        ];
        await Ambry.StartAsync();
        await Root.SucceedAsync("PUT /pool");
        await Root.SucceedAsync("PUT /pool/all", [1]);
    }

    public async Task DisposeAsync() => await Ambry.DisposeAsync();
}
