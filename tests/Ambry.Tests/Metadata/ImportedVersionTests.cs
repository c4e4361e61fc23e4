using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class ImportedVersionTests : IAsyncLifetime
{
    private static readonly ObjectKey Key = MetadataSamples.Key("key");
    private static readonly DateTimeOffset Now = MetadataSamples.Time;

    private readonly MetadataSamples _samples = new(1);
    private readonly Guid _fallback = new MetadataSamples(2).Id();
    private LocalMetadataStore _store = null!;
    private BucketRecord _bucket = null!;

    public async Task InitializeAsync()
    {
        _store = await LocalMetadataStore.OpenAsync(
            new SimDisk(), "/m", new() { ShardCount = 2 }, TimeProvider.System, NullLoggerFactory.Instance, default);
        _bucket = (await _store.CreateBucketAsync("bucket", "owner", "", 0, MetadataSamples.Time, default)).Bucket!;
    }

    public async Task DisposeAsync() => await _store.DisposeAsync();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Imported_versions_keep_their_order_below_local_ones_in_any_order_of_arrival(int seed)
    {
        await EnableVersioningAsync();
        var random = new Random(seed);
        List<string> expected = [];
        int[] arrival = [.. Enumerable.Range(1, 12)];
        random.Shuffle(arrival);
        foreach (int order in arrival)
        {
            (await InsertAsync(Imported(order, order == 5 ? null : $"id{order}"))).ShouldBe(MetadataError.None);
            if (random.Next(4) == 0)
            {
                expected.Insert(0, $"here{order}");
                await _store.CommitObjectAsync(_bucket, Key, _samples.Version(expected[0]), default, default);
            }
        }

        expected.AddRange(Enumerable.Range(1, 12).Reverse().Select(order => $"there{order}"));
        while (expected.Count > 0)
        {
            List<ObjectVersion> listed = await ListOneByOneAsync();
            listed.Select(version => version.ETag).ShouldBe(expected);
            (await _store.FindObjectAsync(_bucket, Key, default)).Version!.ETag.ShouldBe(expected[0]);
            ObjectVersion gone = listed[random.Next(listed.Count)];
            (await FindAsync(gone.SourceId ?? "none")).ShouldBe(gone.SourceId is null ? null : gone.ETag);
            await _store.DeleteVersionAsync(_bucket, Key, VersionRef.Of(gone), default, null, default);
            (await FindAsync(gone.SourceId ?? "none")).ShouldBeNull();
            expected.Remove(gone.ETag);
        }

        (await _store.DeleteBucketAsync(_bucket, default)).ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task An_id_and_a_number_are_taken_once_and_a_repeated_command_succeeds()
    {
        await EnableVersioningAsync();
        ObjectVersion first = Imported(1, "a");

        (await InsertAsync(first)).ShouldBe(MetadataError.None);
        (await InsertAsync(first)).ShouldBe(MetadataError.None);
        (await InsertAsync(Imported(2, "a"))).ShouldBe(MetadataError.PreconditionFailed);
        (await InsertAsync(Imported(1, "b"))).ShouldBe(MetadataError.PreconditionFailed);
        (await ListOneByOneAsync()).ShouldHaveSingleItem().ReferenceId.ShouldBe(first.ReferenceId);
    }

    [Fact]
    public async Task A_null_version_replaces_only_the_imported_one_that_it_names()
    {
        ObjectVersion first = Imported(2, id: null);
        await InsertAsync(first);

        (await InsertAsync(Imported(3, id: null))).ShouldBe(MetadataError.PreconditionFailed);
        (await InsertAsync(Imported(1, id: null), replaces: first)).ShouldBe(MetadataError.None);
        var own = (await _store.CommitObjectAsync(_bucket, Key, _samples.Version("here"), default, default)).Version!;
        (await InsertAsync(Imported(4, id: null), replaces: own)).ShouldBe(MetadataError.PreconditionFailed);
        (await _store.Imports.ReviseAsync(_bucket, Key, _fallback, own, Now, tags: null, default)).Error
            .ShouldBe(MetadataError.PreconditionFailed);
        (await ListOneByOneAsync()).ShouldHaveSingleItem().ETag.ShouldBe("here");
    }

    [Fact]
    public async Task A_version_that_is_written_here_never_takes_the_id_of_the_one_that_it_copies()
    {
        await EnableVersioningAsync();
        ObjectVersion imported = Imported(1, "a");
        await InsertAsync(imported);

        var copy = imported with { ReferenceId = _samples.Id() };
        var written = (await _store.CommitObjectAsync(_bucket, Key, copy, default, default)).Version!;

        written.Fields.ShouldBeEmpty();
        (await _store.FindImportedAsync(_bucket, Key, "a", default)).Version!.ReferenceId
            .ShouldBe(imported.ReferenceId);
    }

    [Fact]
    public async Task A_changed_key_takes_no_version_and_neither_does_any_key_after_the_end_of_the_fallback()
    {
        await _store.Imports.MarkAsync(_bucket, Key, _fallback, KeyMark.Changed, default);
        await _store.Imports.MarkAsync(_bucket, Key, _fallback, KeyMark.Arrived, default);
        (await InsertAsync(Imported(1, id: null))).ShouldBe(MetadataError.PreconditionFailed);

        (await _store.Imports.EndFallbackAsync(_bucket, _fallback, default)).ShouldBe(MetadataError.None);

        (await InsertAsync(Imported(1, id: null))).ShouldBe(MetadataError.PreconditionFailed);
        (await _store.Imports.FindMarkAsync(_bucket, MetadataSamples.Key("other"), _fallback, default))
            .ShouldBe(KeyMark.Changed);
        (await _store.Imports.InsertAsync(_bucket, Key, _samples.Id(), Imported(1, id: null), null, default)).Error
            .ShouldBe(MetadataError.None, "a later import starts without the marks");
    }

    [Fact]
    public async Task A_lock_keeps_an_imported_version_that_the_source_has_lost()
    {
        await EnableVersioningAsync();
        ObjectVersion held = Imported(1, "a");
        await InsertAsync(held = held with { Fields = new ObjectLock(LegalHold: true).AddTo(held.Fields) });

        (await _store.Imports.ReviseAsync(_bucket, Key, _fallback, held, Now, tags: null, default)).Error
            .ShouldBe(MetadataError.Locked);
    }

    private ObjectVersion Imported(int order, string? id) => _samples.Version($"there{order}") with
    {
        Number = VersionOrder.ImportedFrom + (ulong)order,
        IsNull = id is null,
        Fields = id is null ? [] : [new VersionField(VersionFields.SourceId, Encoding.UTF8.GetBytes(id))],
    };

    private async Task EnableVersioningAsync() => _bucket = (await _store.SetBucketSettingAsync(
        _bucket, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), default)).Bucket!;

    private async Task<MetadataError> InsertAsync(ObjectVersion version, ObjectVersion? replaces = null) =>
        (await _store.Imports.InsertAsync(_bucket, Key, _fallback, version, replaces, default)).Error;

    private async Task<string?> FindAsync(string id) =>
        (await _store.FindImportedAsync(_bucket, Key, id, default)).Version?.ETag;

    private async Task<List<ObjectVersion>> ListOneByOneAsync()
    {
        List<ObjectVersion> versions = [];
        var query = new VersionListQuery(default, default, Key.Bytes, VersionOrder.AboveAll, 1);
        while ((await _store.ListVersionsAsync(_bucket, query, default)).Items is [{ Version: { } next }])
        {
            versions.Add(next);
            query = query with { VersionMarker = VersionRef.Of(next) };
        }

        return versions;
    }
}
