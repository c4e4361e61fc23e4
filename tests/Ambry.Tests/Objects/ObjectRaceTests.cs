using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Metadata;
using Ambry.Testing.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>
/// Many threads over one name: the very shards, state machine and listings of the mapping, with blobs in memory that
/// are counted afterwards.
/// </summary>
public sealed class ObjectRaceTests : IAsyncLifetime
{
    private const string TimesVariable = "AMBRY_RACE_TIMES";
    private const string Bucket = "bucket";
    private const int Clients = 64;

    /// <summary>The quick run is for every build; 40 times it makes 1,000 rounds and 100,000 versions.</summary>
    private static readonly int Times =
        int.TryParse(Environment.GetEnvironmentVariable(TimesVariable), out int given) ? given : 1;

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly InMemoryMetadataStore _metadata =
        InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 4 });

    private readonly InMemoryBlobRouter _router = new(new RandomIdSource(), TimeProvider.System);
    private readonly ObjectStore _store;
    private readonly GarbageCollector _garbageCollector;
    private int _writes;

    public ObjectRaceTests()
    {
        _store = new ObjectStore(
            _metadata, _router, new RandomIdSource(), TimeProvider.System, NullLogger<ObjectStore>.Instance);
        _garbageCollector = new GarbageCollector(_metadata, _router, NullLogger<GarbageCollector>.Instance);
    }

    public async Task InitializeAsync() =>
        (await _store.CreateBucketAsync(Bucket, "owner", "here", default)).Error.ShouldBe(ObjectError.None);

    public async Task DisposeAsync() => await _metadata.DisposeAsync();

    [Fact]
    public async Task Of_many_that_create_one_name_exactly_one_wins()
    {
        int rounds = 25 * Times;
        for (int round = 0; round < rounds; round++)
        {
            string key = "once-" + round.ToString(CultureInfo.InvariantCulture);

            var answers = await RaceAsync(Clients, _ => PutAsync(key, new WriteCondition(IfNoneMatch: "*")));

            var winner = answers.Where(answer => answer.Error == ObjectError.None).ShouldHaveSingleItem();
            answers.Count(answer => answer.Error == ObjectError.PreconditionFailed).ShouldBe(Clients - 1);
            (await _store.FindObjectAsync(Path(key), default)).Value!.Version.ETag.ShouldBe(winner.Value!.Version.ETag);
        }

        _router.Live.Count.ShouldBe(rounds);
    }

    [Fact]
    public async Task Of_many_that_replace_what_they_saw_exactly_one_wins()
    {
        string seen = (await PutAsync("k", default)).Value!.Version.ETag;
        for (int round = 0; round < 5 * Times; round++)
        {
            var answers = await RaceAsync(Clients, _ => PutAsync("k", new WriteCondition(IfMatch: seen)));

            var winner = answers.Where(answer => answer.Error == ObjectError.None).ShouldHaveSingleItem();
            answers.Count(answer => answer.Error == ObjectError.PreconditionFailed).ShouldBe(Clients - 1);
            seen = winner.Value!.Version.ETag;
        }
    }

    [Theory]
    [InlineData(VersioningMode.Off)]
    [InlineData(VersioningMode.Enabled)]
    [InlineData(VersioningMode.Suspended)]
    public async Task Whatever_races_over_a_few_names_no_blob_is_lost_or_leaks(VersioningMode mode)
    {
        await SetVersioningAsync(mode);
        for (int round = 0; round < 10 * Times; round++)
        {
            int seed = round * 1000;
            await RaceAsync(16, client => ActAsync(new Random(seed + client)));
            if (round % 4 == 0)
            {
                await _garbageCollector.RunOnceAsync(default);
            }
        }

        await CollectGarbageAsync();
        _router.Live.ShouldBe(await HeldAsync(), ignoreOrder: true);

        foreach (var item in await ListAsync(pageItems: 1000))
        {
            (await DeleteAsync(item.Key, VersionIds.Format(item.Version!))).ShouldBe(ObjectError.None);
        }

        await CollectGarbageAsync();
        _router.Live.ShouldBeEmpty();
        (await _store.DeleteBucketAsync(Bucket, default)).ShouldBe(ObjectError.None);
    }

    [Fact]
    public async Task A_long_listing_of_versions_pages_through_in_order()
    {
        const int Keys = 50;
        await SetVersioningAsync(VersioningMode.Enabled);
        var written = await RaceAsync(Keys, async index =>
        {
            string key = "k" + index.ToString("D2", CultureInfo.InvariantCulture);
            var ids = new List<string>();
            for (int i = 0; i < 50 * Times; i++)
            {
                ids.Add(key + " " + (await PutAsync(key, default)).Value!.VersionId);
            }

            ids.Reverse();
            return ids;
        });

        var listed = await ListAsync(pageItems: Math.Min(1000, 17 * Times));

        listed.Select(item => Encoding.UTF8.GetString(item.Key.Span) + " " + VersionIds.Format(item.Version!))
            .ShouldBe(written.SelectMany(ids => ids));
        listed.Count(item => item.IsLatest).ShouldBe(Keys);
    }

    private static Task<T[]> RaceAsync<T>(int clients, Func<int, Task<T>> run)
    {
        var start = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = Enumerable.Range(0, clients)
            .Select(client => Task.Run(async () =>
            {
                await start.Task;
                return await run(client);
            }))
            .ToList();
        start.SetResult();
        return Task.WhenAll(running);
    }

    private static ObjectPath Path(string key) => new(Bucket, Encoding.UTF8.GetBytes(key));

    private async Task<bool> ActAsync(Random random)
    {
        string key = Names[random.Next(Names.Length)];
        var error = random.Next(6) switch
        {
            0 or 1 => (await PutAsync(key, default)).Error,
            2 => await DeleteAsync(Path(key).Key, versionId: null),
            3 => await CopyAsync(key, Names[random.Next(Names.Length)], random),
            4 => await CompleteTwiceAsync(key),
            _ => await DeleteSomeVersionAsync(key, random),
        };

        // Another version, or a marker, may stand where something was seen.
        error.ShouldBeOneOf(
            ObjectError.None,
            ObjectError.NoSuchKey,
            ObjectError.NoSuchVersion,
            ObjectError.DeleteMarker,
            ObjectError.Conflict);
        return true;
    }

    private async Task<Outcome<StoredObject>> PutAsync(string key, WriteCondition condition)
    {
        string etag = Interlocked.Increment(ref _writes).ToString(CultureInfo.InvariantCulture);
        var content = Content(etag);
        return await _store.PutObjectAsync(
            Path(key), new PutObjectRequest("owner", content, [], [], condition), default);
    }

    private static ObjectContent Content(string etag) =>
        new(new MemoryStream(Encoding.ASCII.GetBytes(etag)), etag.Length, () => new ContentDigest(etag, []));

    private async Task<ObjectError> DeleteAsync(ReadOnlyMemory<byte> key, string? versionId)
    {
        var deleted = await _store.DeleteObjectAsync(
            new ObjectPath(Bucket, key), new DeleteObjectRequest("owner", versionId, default), default);
        return deleted.Error;
    }

    private async Task<ObjectError> DeleteSomeVersionAsync(string key, Random random)
    {
        var versions = (await ListAsync(pageItems: 1000))
            .Where(item => item.Key.Span.SequenceEqual(Path(key).Key.Span));
        var version = versions.OrderBy(_ => random.Next()).FirstOrDefault().Version;
        return version is null ? ObjectError.None : await DeleteAsync(Path(key).Key, VersionIds.Format(version));
    }

    private async Task<ObjectError> CopyAsync(string source, string target, Random random)
    {
        var versions = (await ListAsync(pageItems: 1000))
            .Where(item => !item.Version!.IsDeleteMarker && item.Key.Span.SequenceEqual(Path(source).Key.Span));
        string? version = random.Next(2) == 0 ? null
            : versions.OrderBy(_ => random.Next()).Select(item => VersionIds.Format(item.Version!)).FirstOrDefault();
        var copied = await _store.CopyObjectAsync(
            Path(source), version, Path(target), _ => new CopyObjectRequest("owner", [], [], null, default), default);
        return copied.Error;
    }

    /// <summary>As a client does whose first answer is late.</summary>
    private async Task<ObjectError> CompleteTwiceAsync(string key)
    {
        var upload = await _store.CreateUploadAsync(
            Path(key), new CreateUploadRequest("owner", [], [], null, false), default);
        string id = UploadIds.Format(upload.Value!.Id);
        var parts = new List<PartRecord>();
        for (int number = 1; number <= 3; number++)
        {
            parts.Add((await _store.PutPartAsync(Path(key), id, number, Content("part"), default)).Value!);
        }

        // The last part is not used and has to go.
        var request = new CompleteUploadRequest("owner", parts[..2], "made of parts", null, default);
        var answers = await RaceAsync(
            2, async _ => (await _store.CompleteUploadAsync(Path(key), id, request, default)).Error);
        answers.ShouldContain(ObjectError.None);
        answers.ShouldAllBe(error => error == ObjectError.None || error == ObjectError.NoSuchUpload);
        return ObjectError.None;
    }

    private async Task SetVersioningAsync(VersioningMode mode)
    {
        var set = await _store.SetBucketSettingAsync(
            Bucket, BucketSettingNames.Versioning, BucketSettings.ToBytes(mode), default);
        set.Error.ShouldBe(ObjectError.None);
    }

    private async Task<List<VersionListItem>> ListAsync(int pageItems)
    {
        var items = new List<VersionListItem>();
        while (true)
        {
            var last = items.LastOrDefault();
            VersionRef? marker = last.Version is { } version ? VersionRef.Of(version) : null;
            var request = new VersionListQuery(default, default, last.Key, marker, pageItems);
            var page = (await _store.ListVersionsAsync(Bucket, request, default)).Value.ShouldNotBeNull();
            items.AddRange(page.Items);
            if (!page.IsTruncated)
            {
                return items;
            }
        }
    }

    /// <summary>The blobs that versions stand on, each once.</summary>
    private async Task<IReadOnlyCollection<BlobId>> HeldAsync()
    {
        var held = new HashSet<BlobId>();
        foreach (var item in await ListAsync(pageItems: 1000))
        {
            if (!item.Version!.IsDeleteMarker && held.Add(item.Version.Blob.Id))
            {
                var list = await _router.GetPartsAsync(item.Version.Blob.Id, ReadScope.Live, default);
                held.UnionWith(list.Parts.Select(part => part.Id));
            }
        }

        return held;
    }

    private async Task CollectGarbageAsync()
    {
        while (await _garbageCollector.RunOnceAsync(default) > 0)
        {
        }
    }
}
