using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>All four listings start after their marker in the same way. Each key has an object and an upload.</summary>
public sealed class ListingMarkerTests : LockedBucketTest
{
    private static readonly string[] Keys = ["c", "d/a/1", "d/a/2", "d/a0", "d/b/1", "d/z"];

    private static readonly ((string, string) Selector, string Marker)[] Listings =
    [
        (("list-type", "1"), "marker"), (("list-type", "2"), "start-after"), (("versions", ""), "key-marker"),
        (("uploads", ""), "key-marker"),
    ];

    [Fact]
    public async Task An_item_is_listed_only_if_it_sorts_after_the_marker()
    {
        await FillAsync();
        (string Prefix, string Delimiter, string Marker, string Due)[] cases =
        [
            ("d/", "/", "", "d/a/ d/a0 d/b/ d/z"),
            ("d/", "/", "c", "d/a/ d/a0 d/b/ d/z"),
            ("d/", "/", "d/", "d/a/ d/a0 d/b/ d/z"),
            ("d/", "/", "d/a", "d/a/ d/a0 d/b/ d/z"),
            ("d/", "/", "d/a/", "d/a0 d/b/ d/z"),
            ("d/", "/", "d/a/1", "d/a0 d/b/ d/z"),
            ("d/", "/", "d/b/0/deeper", "d/z"),
            ("d/", "/", "e/a", ""),
            ("", "/", "d/a/1", ""),
            ("d", "a/", "d/a/1", "d/a0 d/b/1 d/z"),
            ("d/", "", "d/a/1", "d/a/2 d/a0 d/b/1 d/z"),
        ];

        foreach (var (selector, name) in Listings)
        {
            foreach (var (prefix, delimiter, marker, due) in cases)
            {
                (await ListAsync(selector, ("prefix", prefix), ("delimiter", delimiter), (name, marker)))
                    .ShouldBe(due, $"{selector} {prefix} {delimiter} {marker}");
            }
        }
    }

    [Theory]
    [InlineData("versions", "version-id-marker", "VersionId", "400")]
    [InlineData("uploads", "upload-id-marker", "UploadId", "c d/a/1 d/a/2 d/a0 d/b/1 d/z")]
    public async Task An_id_marker_counts_only_beside_its_key(string listing, string name, string element, string alone)
    {
        await FillAsync();
        var selector = (listing, "");
        var id = (name, (await World.QueryAsync("/bucket", selector, ("prefix", "d/a/1"))).Value(element)!);
        var key = ("key-marker", "d/a/1");

        (await ListAsync(selector, key, id)).ShouldBe("d/a/2 d/a0 d/b/1 d/z");
        (await ListAsync(selector, key, (name, ""))).ShouldBe("d/a/2 d/a0 d/b/1 d/z");
        (await ListAsync(selector, key, id, ("prefix", "d/"), ("delimiter", "/"))).ShouldBe("d/a0 d/b/ d/z");
        (await ListAsync(selector, ("key-marker", ""), (name, ""))).ShouldBe(string.Join(' ', Keys));
        (await ListAsync(selector, ("key-marker", ""), id)).ShouldBe(alone);
        (await ListAsync(selector, id)).ShouldBe(alone);
    }

    [Fact]
    public async Task A_token_wins_over_start_after_and_each_version_ignores_the_other_ones_marker()
    {
        await FillAsync();
        var (v1, v2) = (("list-type", "1"), ("list-type", "2"));
        var page = await World.QueryAsync("/bucket", v2, ("max-keys", "4"));
        var token = ("continuation-token", page.Value("NextContinuationToken")!);

        (await ListAsync(v2, token, ("start-after", "d/z"))).ShouldBe("d/b/1 d/z");
        (await ListAsync(v2, ("start-after", "d/b/1"), ("marker", "d/z"))).ShouldBe("d/z");
        (await ListAsync(v1, ("marker", "d/b/1"), ("start-after", "d/z"), token)).ShouldBe("d/z");
        (await ListAsync(v2, ("continuation-token", ""), ("start-after", "c"))).ShouldBe("400");
    }

    [Fact]
    public async Task An_empty_token_starts_the_list_of_buckets() =>
        (await World.QueryAsync("/", ("max-buckets", "1"), ("continuation-token", ""))).Values("Name")
            .ShouldBe(["bucket"]);

    private async Task FillAsync()
    {
        foreach (var key in Keys)
        {
            await PutAsync($"/bucket/{key}");
            await World.SendAsync("POST", $"/bucket/{key}", [("uploads", "")]);
        }
    }

    /// <summary>The keys and common prefixes in order, or the status of a refusal.</summary>
    private async Task<string> ListAsync(params (string, string)[] query)
    {
        var answer = await World.QueryAsync("/bucket", query);
        var prefixes = answer.Values("CommonPrefixes");
        return answer.Status == 200
            ? string.Join(' ', answer.Values("Key").Concat(prefixes).Order(StringComparer.Ordinal))
            : $"{answer.Status}";
    }
}
