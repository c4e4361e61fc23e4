using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class VersionFieldTests
{
    private static readonly VersionField[] Both = [new(VersionFields.Access, "acl"u8.ToArray()), new(
        VersionFields.Encryption, "key"u8.ToArray())];

    [Fact]
    public async Task A_field_changes_only_on_the_version_that_was_found()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var first = await PutAsync(world, "k");

        Show(await world.Store.SetFieldAsync(first, VersionFields.Access, null, default)).ShouldBe("key");
        (await world.Store.SetFieldAsync(first, VersionFields.Lock, null, default)).Error
            .ShouldBe(ObjectError.TooLarge);
        await PutAsync(world, "k");
        (await world.Store.SetFieldAsync(first, VersionFields.Access, null, default)).Error
            .ShouldBe(ObjectError.Conflict);
    }

    [Fact]
    public async Task An_acl_that_changes_during_an_append_or_a_rename_is_kept()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var seen = await PutAsync(world, "k");
        await world.Store.SetFieldAsync(seen, VersionFields.Access, "new"u8.ToArray(), default);
        var appended = await world.AppendAsync(seen, [2]);
        Show(appended).ShouldBe("new key");

        world.Metadata.Before = call => call == nameof(IMetadataStore.CommitObjectAsync)
            ? world.Store.SetFieldAsync(appended.Value!, VersionFields.Access, null, default).AsTask()
            : Task.CompletedTask;
        Show(await world.RenameAsync("k", "other")).ShouldBe("key");
    }

    [Fact]
    public async Task A_rebuild_recovers_the_encryption_but_not_the_acl()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await PutAsync(world, "put");
        await world.AppendAsync(await PutAsync(world, "appended"), [2]);
        var request = new CreateUploadRequest("owner", [], [new("long", new string('x', 1500))], null, false);
        var upload = await world.Store.CreateUploadAsync(
            ObjectsWorld.Path("parts"), request with { Fields = Both }, default);
        string id = UploadIds.Format(upload.Value!.Id);
        Show(await world.CompleteAsync("parts", id, [await world.PutPartAsync("parts", id, 1, [1])]))
            .ShouldBe("acl key");

        world.LoseMetadata();
        await MetadataRebuilderTests.RebuildAsync(world);

        var listed = await MetadataRebuilderTests.AllAsync(world);
        listed.Values.Select(found => Show(found)).ShouldBe(["key", "key", "key"]);
        listed["bucket/parts"].Version.Headers.ShouldBeEmpty();
    }

    private static async Task<StoredObject> PutAsync(ObjectsWorld world, string key)
    {
        var request = ObjectsWorld.Request(world.Content([1])) with { Fields = Both };
        return (await world.Store.PutObjectAsync(ObjectsWorld.Path(key), request, default)).Value.ShouldNotBeNull();
    }

    private static string Show(Outcome<StoredObject> found) =>
        string.Join(' ', found.Value!.Version.Fields.Select(field => Encoding.UTF8.GetString(field.Value.Span)));
}
