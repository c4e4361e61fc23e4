namespace Ambry.Integration.Tests.Limits;

public sealed class ListingMemoryTests : IAsyncLifetime
{
    private readonly SmallStore _store = new();

    public Task InitializeAsync()
    {
        // A container with little memory may still see many cores, and each thread had its own buffers.
        _store.Ambry.Variables["DOTNET_PROCESSOR_COUNT"] = "8";
        return _store.InitializeAsync();
    }

    public Task DisposeAsync() => _store.DisposeAsync();

    [Fact]
    public async Task Large_listings_leave_the_memory_for_a_call_of_mc()
    {
        KeyClient user = await _store.Root.AddReaderAsync("lister");
        await EachAsync(700, i => _store.Root.SucceedAsync($"PUT /pool/{i:D4}{new string('&', 1000)}"));
        await EachAsync(40, _ => user.SucceedAsync("GET /pool?encoding-type=url"));

        // This algorithm is mc's: the server takes 64 MiB to find that the body is not encrypted with it.
        byte[] argon2 = user.Seal("{}");
        argon2[32] = 0;

        (await user.SendAsync("PUT /minio/admin/v3/add-service-account", argon2)).Status.ShouldBe(400);
    }

    private static Task EachAsync(int count, Func<int, Task> work) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = 20 }, async (i, _) => await work(i));
}
