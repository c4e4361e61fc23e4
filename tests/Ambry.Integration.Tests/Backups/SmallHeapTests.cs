using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Backups;

/// <summary>Backups with the heap of a container of 256 MiB, the least that the server needs.</summary>
public sealed class SmallHeapTests(RestoreKit kit) : IClassFixture<RestoreKit>
{
    [Fact]
    public async Task More_content_than_the_heap_holds_is_saved_verified_and_restored()
    {
        string text = string.Concat(Enumerable.Range(0, 3_000_000).Select(number => $"{number:d8}"));
        string[] target = [$"{kit.Folder}-small", .. kit.From[1..]];
        RestoreStore old = await StartAsync();
        await old.CreateAsync("large");
        await old.PutAsync("large", "0", text);
        for (int copy = 1; copy < 10; copy++)
        {
            await old.S3.CopyObjectAsync("large", "0", "large", $"{copy}");
        }

        await old.RunAsync(0, ["backup", "add", "small", .. target, "--every", "0s"]);
        await old.RunAsync(0, "backup", "run", "small");
        await old.RunAsync(0, "backup", "verify", "small");
        RestoreStore fresh = await StartAsync();
        await fresh.RestoreAsync(0, [.. target, "--all"]);

        (await fresh.ReadAsync("large", "9") == text).ShouldBeTrue();

        // Larger packs fit only while no client needs memory.
        new DirectoryInfo($"{target[0]}/packs").GetFiles("*", SearchOption.AllDirectories)
            .Max(pack => pack.Length).ShouldBeLessThan(9 << 20);
    }

    private Task<RestoreStore> StartAsync() =>
        kit.StartAsync(new AmbryProcess { Variables = { ["DOTNET_GCHeapHardLimit"] = "C000000" } });
}
