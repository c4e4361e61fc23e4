using System.Buffers;
using System.Net;
using Ambry.Configuration;
using Ambry.Host;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.Integration.Tests.Host;

public sealed class TransportPoolTests
{
    [Fact]
    public void Blocks_are_large_until_many_are_in_use()
    {
        using var pool = new TransportPool();
        var lent = Enumerable.Range(0, TransportPool.LargeMax).Select(_ => pool.Rent()).ToList();
        lent.ShouldAllBe(block => block.Memory.Length == TransportPool.LargeBytes);

        using IMemoryOwner<byte> small = pool.Rent();
        small.Memory.Length.ShouldBe(TransportPool.SmallBytes);

        lent[0].Dispose();
        using IMemoryOwner<byte> large = pool.Rent();
        large.Memory.Length.ShouldBe(TransportPool.LargeBytes);
    }

    [Fact]
    public void Whoever_asks_for_more_gets_it_also_when_large_blocks_are_out()
    {
        using var pool = new TransportPool();
        for (int i = 0; i < TransportPool.LargeMax; i++)
        {
            pool.Rent(1);
        }

        pool.Rent(TransportPool.SmallBytes + 1).Memory.Length.ShouldBeGreaterThan(TransportPool.SmallBytes);
        pool.Rent(TransportPool.LargeBytes + 1).Memory.Length.ShouldBeGreaterThan(TransportPool.LargeBytes);
    }

    [Fact]
    public void Small_blocks_are_used_again_up_to_a_bound()
    {
        const int Kept = TransportPool.LargeMax + TransportPool.SmallKeptMax;
        using var pool = new TransportPool();
        var first = Enumerable.Range(0, Kept + 10).Select(_ => pool.Rent()).ToList();
        var known = first.Select(block => block.Memory).ToHashSet();
        first.ForEach(block => block.Dispose());

        Enumerable.Range(0, Kept + 10).Count(_ => known.Remove(pool.Rent().Memory)).ShouldBe(Kept);
    }

    [Fact]
    public void A_block_that_is_given_back_twice_has_one_owner()
    {
        using var pool = new TransportPool();
        IMemoryOwner<byte> block = pool.Rent();
        block.Dispose();
        block.Dispose();

        pool.Rent().Memory.Equals(pool.Rent().Memory).ShouldBeFalse();
    }

    [Fact]
    public async Task A_listener_receives_little_ahead_of_a_request_that_reads_slowly()
    {
        await using WebApplication app =
            HttpServers.Create(new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None);
        long most = 0;
        app.Run(async context =>
        {
            while (await context.Request.BodyReader.ReadAsync() is { Buffer.IsEmpty: false } read)
            {
                most = Math.Max(most, read.Buffer.Length);
                context.Request.BodyReader.AdvanceTo(read.Buffer.GetPosition(Math.Min(128, read.Buffer.Length)));
                await Task.Yield();
            }
        });
        await app.StartAsync();

        using var client = new HttpClient();
        using var answer = await client.PutAsync(app.Urls.Single(), new ByteArrayContent(new byte[2 << 20]));

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        most.ShouldBeInRange(1, HttpServers.ReadAheadBytesMax + TransportPool.LargeBytes);
    }

    [Fact]
    public async Task A_listener_receives_bodies_in_large_blocks()
    {
        const int BodyBytes = 4 * TransportPool.LargeBytes;
        await using WebApplication app =
            HttpServers.Create(new ListenAddress("127.0.0.1", 0), _ => { }, LogLevel.None);
        int longest = 0;
        app.Run(async context =>
        {
            var body = await context.Request.BodyReader.ReadAtLeastAsync(BodyBytes);
            foreach (ReadOnlyMemory<byte> piece in body.Buffer)
            {
                longest = Math.Max(longest, piece.Length);
            }

            context.Request.BodyReader.AdvanceTo(body.Buffer.End);
        });
        await app.StartAsync();
        string url = app.Services.GetRequiredService<IServer>().Features
            .Get<IServerAddressesFeature>()!.Addresses.Single();

        using var client = new HttpClient();
        using HttpResponseMessage answer = await client.PutAsync(url, new ByteArrayContent(new byte[BodyBytes]));

        answer.StatusCode.ShouldBe(HttpStatusCode.OK);
        longest.ShouldBeGreaterThan(TransportPool.SmallBytes);
    }
}
