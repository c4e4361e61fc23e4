using Ambry.Admin.Api;
using Ambry.Control;
using Ambry.Control.Buckets;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>`ambryctl find`.</summary>
public sealed class FindCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    private static readonly DateTimeOffset Now = new(2026, 2, 7, 8, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Conditions_orders_and_totals_reach_the_store_and_back()
    {
        foreach (string key in (string[])["a/q3-report.csv", "a/b/Team-Report.png", "a/line\nbreak", "ab"])
        {
            await Fixture.S3.PutObjectAsync(new()
            {
                BucketName = Bucket,
                Key = key,
                ContentBody = key,
                TagSet = [new() { Key = "length", Value = $"{key.Length}" }],
            });
        }

        (await FindAsync(" --name report --sort smallest --limit 1 --since 1h"))
            .ShouldMatch(@"^\S+Z +15 bytes  a/q3-report.csv\n2 objects, 34 bytes; 4 examined; only 1 printed");
        (await FindAsync("/a/ --summary")).Trim().ShouldBe("3 objects, 46 bytes; 3 examined");
        (await FindAsync("/a/ --shallow --max-size 12")).ShouldContain(@"a/line\u000abreak");
        (await FindAsync(" --tag length=2 --tag length --json"))
            .ShouldMatch("""^{"key":"ab","size":2,.*\n{"complete":true,"matched":1,""");
        (await FindAsync(" --min-size 2K --max-size 1K", 1)).ShouldContain("No size lies between");
        (await FindAsync("-absent", 1)).ShouldContain("no such bucket");
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("largest", 0)]
    public async Task A_search_that_breaks_off_prints_neither_totals_nor_a_ranking(string? sort, int lines)
    {
        using StringWriter output = new(), errors = new();
        var io = new ControlStreams(output, errors, ErrorIsTerminal: false, TimeProvider.System);
        var first = new FindPage([new("a", 1, Now)], "next", 1, 1, 5, 0, 0, Importing: false);
        var run = new FindRun(new("bucket") { Sort = sort, Limit = 9 }, io, output, printsJson: true);

        await Should.ThrowAsync<IOException>(
            () => run.RunAsync(next => next.Cursor is null ? Task.FromResult(first) : throw new IOException()));

        $"{output}".Count(letter => letter == '\n').ShouldBe(lines);
        $"{errors}".ShouldContain("incomplete: the search stopped after 5 objects");
    }

    [Fact]
    public void Sizes_and_times_are_read_as_people_type_them_or_refused()
    {
        string[] sizes = ["1536", " 1536 bytes ", "1.5K", "1.5 kB", "1.50\u00a0KiB", "1.5Ki"];
        string[] times = ["7d", "168 h", "2026-01-31 8:00", "2026/1/31 08:00:00 UTC", "2026-01-31T09:00:00.000+01:00"];

        sizes.Select(FindArguments.ParseSize).ShouldAllBe(size => size == 1536);
        times.Select(text => FindArguments.ParseTime(text, Now)).ShouldAllBe(time => time == Now.AddDays(-7));
        foreach (string text in (string[])["", "1,5G", "1.500MB", "1.5", "-1", "1e3", "99999999T", "01/02/26", "1-2-3"])
        {
            Should.Throw<UsageException>(() => FindArguments.ParseSize(text), text);
            Should.Throw<UsageException>(() => FindArguments.ParseTime(text, Now), text);
        }
    }

    private Task<string> FindAsync(string rest, int exit = 0) => Programs
        .ControlAsync($"find {Bucket}{rest} --admin {new Uri(Fixture.Ambry.AdminEndpoint).Authority}".Split(' '))
        .ShouldExitAsync(exit);
}
