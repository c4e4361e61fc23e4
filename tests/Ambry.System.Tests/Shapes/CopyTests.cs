using System.Net;
using System.Text;
using Amazon.S3;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Integration.Tests.Feed;
using Ambry.Integration.Tests.Support;
using Ambry.Network;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.SystemTests.Shapes;

/// <summary>Copies of a store's folders that run beside the original, with and without `ambry fork`.</summary>
public sealed class CopyTests
{
    private const string CopyHost = "127.0.72.1";

    [Fact]
    public Task A_copy_of_a_machine_never_joins_whether_it_starts_first_or_second() =>
        RefuseCopyAsync(Shape.Urls, namesOriginal: false);

    [Theory]
    [Trait("Form", "Long")]
    [InlineData(Shape.Urls)]
    [InlineData(Shape.OwnMap)]
    public Task A_copy_that_names_the_originals_peers_never_joins_either(Shape shape) =>
        RefuseCopyAsync(shape, namesOriginal: true);

    [Fact]
    public async Task Another_node_at_an_outdated_address_is_not_taken_for_the_original()
    {
        await using var store = new ShapedStore(Shape.OwnMap);
        (string own, string moved) = (ShapedStore.NodeOf(store.Machines[0]), ShapedStore.NodeOf(store.Machines[1]));
        store.Flags = ["--cluster-secret-required=false", $$"""--routes=[{"to":"{{moved}}","via":"{{own}}"}]"""];
        await store.LaunchAsync(store.Machines[0]);
        await using var client = new TcpPeerClient(new(), new(TimeProvider.System, NullLogger.Instance));
        var peer = new DataNodeId("127.0.0.1", store.Machines[0].Port + NodePorts.Distance);

        await store.UntilAsync(async () => await CallBackAsync(own) == "false", "the node does not claim its name");

        (await CallBackAsync(moved)).ShouldBe("null");

        async Task<string> CallBackAsync(string name)
        {
            byte[] json = Encoding.ASCII.GetBytes($$"""{"nonce":"{{Guid.Empty:n}}","callBack":"{{name}}"}""");
            return Encoding.ASCII.GetString((await client.AuditAsync(peer, json, default)).Json.Span);
        }
    }

    [Fact]
    public Task A_fork_of_a_disk_set_serves_beside_its_original_and_sends_nothing() => ForkAsync(Shape.DiskSet);

    [Theory]
    [Trait("Form", "Long")]
    [InlineData(Shape.OneDisk)]
    [InlineData(Shape.Urls)]
    [InlineData(Shape.OwnMap)]
    public Task A_fork_of_any_other_shape_does_so_too(Shape shape) => ForkAsync(shape);

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_fork_spares_the_original_and_can_be_interrupted()
    {
        await using var store = new ShapedStore(Shape.Urls);
        await store.StartAsync();
        await store.PutAsync("first");
        string[] hosts = ["--host", $"127.0.0.1={CopyHost}"];
        await RefuseAsync(store, "is held by", [.. hosts, "--yes"]);
        await store.StopAsync();
        await RefuseAsync(store, "may be the original", [.. hosts, "--yes"]);
        await using ShapedStore copy = await store.CopyAsync(CopyHost);
        await RefuseAsync(copy, "add --yes", hosts);
        await RefuseAsync(copy, "--host 127.0.0.1=NEW", ["--yes"]);
        store.Folders.Concat(copy.Folders).ShouldAllBe(folder => !File.Exists($"{folder}/{StoreFork.FileName}"));

        string label = $"{copy.Folders[1]}/{DiskLabel.FileName}";
        byte[] before = await File.ReadAllBytesAsync(label);
        await copy.RunAsync("fork", copy.Machines[0], [.. hosts, "--yes"]).ShouldExitAsync(0);
        await File.WriteAllBytesAsync(label, before);
        (await Should.ThrowAsync<StartupException>(() => copy.StartAsync(copy.Machines[0]))).Message
            .ShouldContain("was interrupted");
        await copy.StopAsync();
        foreach (StoreMachine machine in copy.Machines)
        {
            await copy.RunAsync("fork", machine, [.. hosts, "--yes"]).ShouldExitAsync(0);
        }

        // An empty machine becomes a part of the fork.
        copy.Machines[2].Folders.ForEach(ShapedStore.Empty);
        await copy.StartAsync();
        await copy.ShouldReadAllAsync();
        File.Exists($"{copy.Machines[2].Folders[1]}/{StoreFork.FileName}").ShouldBeTrue();

        static async Task RefuseAsync(ShapedStore folders, string cause, string[] words)
        {
            (int exit, string output) = await folders.RunAsync("fork", folders.Machines[0], words);
            exit.ShouldBe(1, output);
            output.ShouldContain(cause);
        }
    }

    [Fact]
    public async Task The_writes_of_a_former_majority_return_or_are_named()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1);
        (StoreMachine[] majority, StoreMachine alone) = ([.. store.Machines.Take(2)], store.Machines[2]);
        await store.StartAsync();
        await PutAsync("old", "overwritten");
        using AmazonS3Client former = ShapedStore.Connect(majority[0]), restored = ShapedStore.Connect(alone);
        await former.PutObjectAsync(new() { BucketName = ShapedStore.Bucket, Key = "deleted", ContentBody = "one" });
        await former.PutObjectAsync(new() { BucketName = ShapedStore.Bucket, Key = "draft", ContentBody = "final" });
        await former.PutBucketAsync("gone");
        await former.PutBucketAsync("open");
        await store.UntilWholeAsync();
        await alone.StopAsync();
        await PutAsync("before-the-restore");
        await store.StopAsync();
        await store.RestoreAsync(alone).ShouldExitAsync(0);

        await store.StartAsync(majority);
        await PutAsync("apart", "overwritten");
        await former.PutObjectAsync(new() { BucketName = ShapedStore.Bucket, Key = "deleted", ContentBody = "two" });
        await former.PutObjectAsync(new() { BucketName = ShapedStore.Bucket, Key = "renamed", ContentBody = "two" });
        await former.PutObjectAsync(new() { BucketName = "gone", Key = "key", ContentBody = "two" });
        await former.PutObjectAsync(new() { BucketName = "open", Key = "private", ContentBody = "two" });
        await former.PutBucketAsync("later");
        await former.PutObjectAsync(new() { BucketName = "later", Key = "key", ContentBody = "three" });
        await store.StopAsync();
        await store.StartAsync(alone);
        await restored.DeleteObjectAsync(ShapedStore.Bucket, "deleted");
        await restored.DeleteBucketAsync("gone");
        await restored.PutBucketPolicyAsync("open", """
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::open/*"}]}
            """);
        await restored.RenameObjectAsync(
            new() { BucketName = ShapedStore.Bucket, Key = "renamed", RenameSource = "draft" });
        await store.LaunchAsync(majority);

        StatusSummary status = await store.UntilStatusAsync(
            status => status.Findings.Any(finding => finding.Kind == "formerWrites"), "the writes are not reported");
        status.Verdict.ShouldNotBe(StatusSummary.Well);
        string[] files = [.. store.Folders.Select(folder => $"{folder}/.ambry.reunion")];
        await store.UntilStatusAsync(
            status => !NotesOf(status).Any(note => note.Contains("has not ended")), "the search does not end");
        await store.ShouldReadAllAsync();
        (await restored.GetObjectMetadataAsync("later", "key")).ContentLength.ShouldBe(5);
        (await restored.GetObjectMetadataAsync(ShapedStore.Bucket, "renamed")).ContentLength.ShouldBe(5);
        (await restored.ListObjectsV2Async(new() { BucketName = ShapedStore.Bucket, Prefix = "deleted" })).KeyCount
            .ShouldBe(0);
        string named = string.Concat(files.Where(File.Exists).Select(File.ReadAllText));
        named.ShouldContain("objects/deleted (the key was deleted later)");
        named.ShouldContain("gone/key (its bucket was deleted here)");
        named.ShouldContain("open/private (its bucket is public here");
        await ShouldStayOutAtTheNextReunionAsync(store, restored, files);

        async Task PutAsync(params string[] keys)
        {
            foreach (string key in keys)
            {
                await store.UntilAsync(() => store.TryPutAsync(key, 99), "the store takes no upload");
            }
        }
    }

    /// <summary>Another machine that returns later searches again.</summary>
    private static async Task ShouldStayOutAtTheNextReunionAsync(
        ShapedStore store, AmazonS3Client restored, string[] files)
    {
        await restored.DeleteObjectAsync("later", "key");
        await restored.DeleteBucketAsync("later");
        string request = files.First(File.Exists);
        await File.WriteAllTextAsync($"{request}.new", """{"returned":1,"left":0,"leftKeys":[]}""");
        File.Move($"{request}.new", request, overwrite: true);
        await store.UntilAsync(
            async () => (await File.ReadAllTextAsync(request)).Contains("\"isSearched\": true"), "nothing searches");
        (await restored.ListBucketsAsync()).Buckets.ShouldNotContain(bucket => bucket.BucketName == "later");
        Array.ForEach(files, File.Delete);
        await store.UntilStatusAsync(
            status => status.Findings.All(finding => finding.Kind != "formerWrites"), "the remedy has no effect");
    }

    private static async Task RefuseCopyAsync(Shape shape, bool namesOriginal)
    {
        await using var store = new ShapedStore(shape, disks: 1);
        await store.StartAsync();
        await store.UntilAsync(() => store.TryPutAsync("first", 99), "the store takes no upload");
        await store.StopAsync();
        await using ShapedStore copy = await store.CopyAsync(CopyHost);
        StoreMachine twin = copy.Machines[2];
        copy.Machines.Take(namesOriginal ? 2 : 0).ToList().ForEach(machine => machine.Host = "127.0.0.1");
        copy.Flags = shape == Shape.OwnMap ? [$"--node-listen={CopyHost}:{twin.Port + NodePorts.Distance}"] : [];

        await copy.LaunchAsync(twin);
        await copy.UntilAsync(() => ListensAsync(twin), "the copy does not listen");
        await store.StartAsync([.. store.Machines.Take(2)]);
        await store.UntilAsync(() => store.TryPutAsync("second", 99), "the original takes no upload");
        await Pauses.ForAsync(3000);
        using (AmazonS3Client s3 = ShapedStore.Connect(twin))
        {
            (await Should.ThrowAsync<AmazonS3Exception>(() => s3.DeleteObjectAsync(ShapedStore.Bucket, "first")))
                .StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        }

        await store.StartAsync(store.Machines[2]);
        await ShouldStopAsync();
        await copy.LaunchAsync(twin);
        await ShouldStopAsync();
        (await copy.RestoreAsync(twin)).Output.ShouldContain("'ambry fork'");
        await store.ShouldReadAllAsync();

        async Task ShouldStopAsync()
        {
            (await Should.ThrowAsync<StartupException>(
                () => copy.UntilAsync(() => Task.FromResult(false), "the copy runs on"))).Message
                .ShouldContain("'ambry fork'");
            await twin.StopAsync();
        }
    }

    private static IEnumerable<string> NotesOf(StatusSummary status) =>
        status.Nodes.SelectMany(node => node.Report?.Notes ?? []);

    private static async Task<bool> ListensAsync(StoreMachine machine)
    {
        using AmazonS3Client s3 = ShapedStore.Connect(machine);
        return await Record.ExceptionAsync(() => s3.ListBucketsAsync()) is AmazonS3Exception;
    }

    private static async Task ForkAsync(Shape shape)
    {
        await using EventReceiver hook = await EventReceiver.StartAsync();
        await using var store = new ShapedStore(shape, shape == Shape.Urls ? 1 : null);
        await store.StartAsync();
        await store.UntilAsync(() => store.TryPutAsync("first", 99), "the store takes no upload");
        await store.ControlAsync("target", "add", "hook", "webhook", $"endpoint={hook.Url}").ShouldExitAsync(0);
        using AmazonS3Client original = ShapedStore.Connect(store.Machines[0]);
        await original.PutBucketNotificationAsync(new()
        {
            BucketName = ShapedStore.Bucket,
            QueueConfigurations = [new() { Queue = "arn:minio:sqs::hook:webhook", Events = ["s3:ObjectCreated:*"] }],
        });
        await store.StopAsync();
        await using ShapedStore copy = await store.CopyAsync(CopyHost);
        string[] hosts = store.Machines.Count > 1 ? ["--host", $"127.0.0.1={CopyHost}"] : [];
        foreach (StoreMachine machine in copy.Machines)
        {
            await copy.RunAsync("fork", machine, [.. hosts, "--yes"]).ShouldExitAsync(0);
        }

        await copy.StartAsync();
        await store.StartAsync();

        await copy.ShouldReadAllAsync();
        await copy.UntilAsync(() => copy.TryPutAsync("rehearsed", 99), "the fork takes no upload");
        using AmazonS3Client fork = ShapedStore.Connect(copy.Machines[0]);
        await fork.DeleteObjectAsync(ShapedStore.Bucket, "first");
        (await copy.ControlAsync("target", "test", "hook")).Output.ShouldContain(StoreFork.Refusal);
        NotesOf(await copy.StatusAsync()).ShouldContain(note => note.Contains("is a fork"));
        await store.UntilAsync(() => store.TryPutAsync("real", 99), "the original takes no upload");
        await store.UntilAsync(() => Task.FromResult(HasEvent("real")), "the original sends no event");
        HasEvent("rehearsed").ShouldBeFalse();
        await store.ShouldReadAllAsync();

        bool HasEvent(string key) => hook.Messages.Any(message => message.Body.Contains($"\"{key}\""));
    }
}
