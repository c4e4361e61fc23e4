using System.Globalization;
using System.Text.Json;
using Ambry.Metadata;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Xunit.Abstractions;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>See docs/testing.md, "Mutated input".</summary>
public sealed class MutationTests(ITestOutputHelper output)
{
    [Fact]
    public void Site_frames() => Survive(SiteSamples.Create(), cases: 500);

    [Fact]
    public void Formation_frames() => Survive(FormationSamples.Create(), cases: 500);

    [Fact]
    public void Icap_replies() => Survive(ScannerSamples.OfIcap(), cases: 2000);

    [Fact]
    public void Clamd_replies() => Survive(ScannerSamples.OfClamd(), cases: 1000);

    [Fact]
    public async Task Cursors()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 3 });
        Survive(await CursorSamples.CreateAsync(store), cases: 2000);
    }

    [Fact]
    public async Task Minio_admin_bodies()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions());
        Survive(MinioSamples.Create(store), cases: 300);
    }

    [Fact]
    public void Import_listings() => Survive(ListingSamples.Create(), cases: 1000);

    [Fact]
    public async Task Backup_files() => Survive(await BackupSamples.CreateAsync(), cases: 600);

    [Fact]
    public void A_planted_crash_is_found_and_its_case_repeats_alone()
    {
        MutationTarget target =
            Planted("""{"a":["b"]}""", input => JsonSerializer.Deserialize<Dictionary<string, string[]?>>(input)
                ?.GetValueOrDefault("a")?.Sum(item => item.Length));

        string fault = new MutationRun(target, 1).Run(Enumerable.Range(0, 300)).ShouldHaveSingleItem();

        fault.ShouldContain("throws NullReferenceException");
        int number = int.Parse(fault.Split(' ', '=')[3], CultureInfo.InvariantCulture);
        new MutationRun(target, 1).Run([number]).ShouldHaveSingleItem().Split('\n')[1].ShouldBe(fault.Split('\n')[1]);
    }

    [Fact]
    public void A_planted_allocation_by_a_declared_length_is_found() =>
        new MutationRun(Planted("\0a", input => new byte[input.FirstOrDefault() << 14]), 1)
            .Run(Enumerable.Range(0, 100)).ShouldHaveSingleItem().ShouldContain("allocates too much");

    [Fact]
    public void A_planted_hang_is_found()
    {
        var (hanging, released) = (new TaskCompletionSource(), new TaskCompletionSource<bool>());
        var sample = new Sample(
            "line", "a\n", input => input is [] && hanging.TrySetResult() ? released.Task : Task.FromResult(true));
        var run = new MutationRun(new(_ => false, [sample]), 1)
        {
            Wait = thread => thread.Join(0) || !SpinWait.SpinUntil(() => hanging.Task.IsCompleted, 60_000),
        };

        run.Run(Enumerable.Range(0, 300)).ShouldHaveSingleItem().ShouldContain("hangs\nline, 0 bytes");
        released.SetResult(true);
    }

    private static MutationTarget Planted(string valid, Func<byte[], object?> parse) =>
        new(fault => fault is JsonException, [new("planted", valid, input => Task.FromResult(parse(input) != null))]);

    private static int? Variable(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out int value) ? value : null;

    private void Survive(MutationTarget target, int cases)
    {
        long started = TimeProvider.System.GetTimestamp();
        double Seconds() => TimeProvider.System.GetElapsedTime(started).TotalSeconds;
        (int? only, int? seconds) = (Variable("AMBRY_MUTATION_CASE"), Variable("AMBRY_MUTATION_SECONDS"));
        var run = new MutationRun(target, TestSeed.Value);

        string[] faults = run.Run(only is { } number
            ? [number]
            : Enumerable.Range(0, int.MaxValue).TakeWhile(next => next < cases || Seconds() < seconds));

        output.WriteLine($"Seed {TestSeed.Value}: {run.Accepted} accepted, {run.Refused} refused in {Seconds():F0} s.");
        Assert.True(faults is [], string.Join("\n\n", faults));
        if (only is null)
        {
            Math.Min(run.Accepted, run.Refused).ShouldBeGreaterThan(cases / 100);
        }
    }
}
