using Ambry.ClusterMap;
using Ambry.Coding;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;

namespace Ambry.Tests.Server;

/// <summary>Writes and reads the fragments of partition 0 of a <see cref="NodesWorld"/>.</summary>
internal static class CodedNodes
{
    public static readonly ErasureCode Code = new(2, 2);

    private static readonly byte[] Metadata = [1, 2, 3];

    /// <summary>Nodes that are in sync, of which node n has fragment n.</summary>
    public static async Task<NodesWorld> StartAsync(int parity = 2)
    {
        ErasureCode code = Code with { Parity = parity };
        var world = new NodesWorld(nodes: 0, partitions: 0) { Coding = code };
        for (int node = 0; node < code.Width; node++)
        {
            world.Put(0, node, fragment: node);
        }

        await world.StartAllAsync(code.Width);
        await world.RunAsync(rounds: 5);
        return world;
    }

    /// <summary>The request that a router sends for a whole blob.</summary>
    public static PutBlobRequest Whole(int number)
    {
        byte[] content = NodesWorld.Content(number)[..^1];
        var properties = new BlobProperties(content.Length, new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
        return new PutBlobRequest(NodesWorld.Blob(0, number), properties, Metadata, content);
    }

    public static PutBlobRequest Fragment(PutBlobRequest whole, int fragment) =>
        Fragment(whole, new FragmentId(Code, fragment));

    public static async Task PutFragmentsAsync(this NodesWorld world, int number, params int[] nodes)
    {
        foreach (int node in nodes)
        {
            (await world[node].PutAsync(world.RequestOf(node, number), default)).ShouldBe(PeerError.None);
        }
    }

    /// <summary>Reads what a node stores of a blob. Anything else than a router would have sent fails.</summary>
    public static async Task<PeerError> ReadStoredAsync(this NodesWorld world, int node, int number)
    {
        PutBlobRequest sent = world.RequestOf(node, number);
        using GetBlobResponse read =
            await world[node].GetAsync(new GetBlobRequest(sent.Id) { Fragment = sent.Fragment }, default);
        if (read.Error == PeerError.None)
        {
            read.Properties.ShouldBe(sent.Properties);
            read.UserMetadata.ToArray().ShouldBe(sent.UserMetadata.ToArray());
            read.Content.Span.SequenceEqual(sent.Content.Span).ShouldBeTrue();
        }

        return read.Error;
    }

    public static async Task WipeAsync(this NodesWorld world, params int[] nodes)
    {
        foreach (int node in nodes)
        {
            world.Crash(node);
            world.Wipe(node);
            await world.StartAsync(node);
        }
    }

    public static void Damage(this NodesWorld world, int node, int number)
    {
        const string Folder = "partitions/0/log";
        SimDisk disk = world.DiskOf(node, "/d0");
        byte[] content = world.RequestOf(node, number).Content.ToArray();
        string path = disk.ListFiles(Folder).Select(name => $"{Folder}/{name}")
            .Single(path => disk.Contents(path).AsSpan().IndexOf(content) >= 0);
        disk.FlipBit(path, disk.Contents(path).AsSpan().IndexOf(content) + 100, 3);
    }

    private static PutBlobRequest RequestOf(this NodesWorld world, int node, int number) =>
        world[node].View.ReplicasOf(NodesWorld.IdOf(node)).Single() is Replica { Fragment: { } fragment }
            ? Fragment(Whole(number), fragment)
            : Whole(number);

    private static PutBlobRequest Fragment(PutBlobRequest whole, FragmentId id) =>
        new EncodedBlob(id.Code, whole.Content, new byte[EncodedBlob.ScratchBytes(id.Code, whole.Content.Length)])
            .ToRequest(whole, id.Number);
}
