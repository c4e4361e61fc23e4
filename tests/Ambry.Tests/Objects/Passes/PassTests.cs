using System.Text;
using Ambry.Objects;
using Ambry.Objects.Passes;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.Passes.PassWorld;

namespace Ambry.Tests.Objects.Passes;

public sealed class PassTests
{
    private const double Forever = 1e6;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_kill_at_any_call_another_gateway_repeats_five_seconds_at_most(bool isInline) =>
        StopAtEachCall(isInline, Forever, world =>
        {
            world.Worked.Count.ShouldBeLessThanOrEqualTo(Items + 6);
            world.Time.Elapsed.TotalSeconds.ShouldBeLessThan(Items + 70);
        });

    /// <summary>With 62 s it wakes before its successor's first save, and with 200 s after that one's end.</summary>
    [Theory]
    [InlineData(false, 62)]
    [InlineData(false, 200)]
    [InlineData(true, 62)]
    [InlineData(true, 200)]
    public void A_holder_that_is_paused_at_any_call_stores_nothing_after_a_takeover(bool isInline, int seconds)
    {
        int losses = 0;

        StopAtEachCall(isInline, seconds, world => losses += world.Outcomes.Count(end => end == LeaseOutcome.Lost));

        losses.ShouldBeGreaterThan(50);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(40, 0)]
    [InlineData(70, 2)]
    [InlineData(-70, 2)]
    [InlineData(86_400, 2)]
    public void Gateways_whose_clocks_differ_agree_on_one_holder(int skewSeconds, int lossesMax) =>
        Run(isInline: false, TestSeed.Value, async world =>
        {
            await Task.WhenAll(world.Add().FinishAsync(), world.Add(TimeSpan.FromSeconds(skewSeconds)).FinishAsync());

            world.Outcomes.Count(end => end == LeaseOutcome.Lost).ShouldBeLessThanOrEqualTo(lossesMax);
            world.Worked.Count.ShouldBeLessThanOrEqualTo(Items + (6 * lossesMax));
        });

    [Fact]
    public void A_pass_ends_whole_under_pauses_outages_and_wrong_clocks()
    {
        for (int seed = TestSeed.Value; seed < TestSeed.Value + 200; seed++)
        {
            var random = new Random(seed);
            Run(isInline: random.Next(2) == 0, seed, async world =>
            {
                await Task.WhenAll(Enumerable.Range(0, 3).Select(_ =>
                {
                    Worker gateway = world.Add(TimeSpan.FromSeconds(random.Next(2) * random.Next(-200, 200)));
                    gateway.BeforeCall = _ => (random.Next(60) switch
                    {
                        0 => () => gateway.Pause(random.Next(120)),
                        1 => gateway.Line.Cut,
                        _ => (Action?)null,
                    })?.Invoke();
                    return gateway.FinishAsync();
                }));

                world.Worked.Distinct().Count().ShouldBe(Items);
            });
        }
    }

    [Fact]
    public void A_request_during_a_pass_outlives_its_saves() => Run(isInline: false, TestSeed.Value, async world =>
    {
        Task running = world.Add().FinishAsync();
        await world.WaitAsync(20);

        var setting = world.Add().Setting;
        await setting.ChangeAsync(state => state with { IsRequested = true }, default);
        await running;

        (await setting.ReadAsync(default)).ShouldBe(new Position(Items, IsRequested: true));
    });

    [Fact]
    public void A_paced_step_works_its_share_after_two_seconds() => Run(isInline: false, TestSeed.Value, async world =>
    {
        Worker gateway = world.Add();

        await new Pass<Position>(gateway.Lease, gateway.Setting) { PauseFactor = () => 3 }.RunAsync(
            async (pass, _) =>
            {
                for (int i = 0; i < 240; i++)
                {
                    await world.WaitAsync(0.05);
                    await pass.PaceAsync();
                }
            },
            default);

        world.Time.Elapsed.TotalSeconds.ShouldBe(2 + (10 * 4), tolerance: 0.01);
    });

    [Fact]
    public void A_lost_lease_cancels_the_work_and_is_reported() => Run(isInline: false, TestSeed.Value, async world =>
    {
        var status = new WorkerStatus("worker", world.Time);
        using var run = status.BeginRun();
        var running = world.Add().Lease
            .RunAsync(stop => new(world.Time.WaitAsync(TimeSpan.FromDays(1), stop)), default).AsTask();
        await world.WaitAsync(1);

        // The other gateway has already finished.
        await world.Settings.PutAsync("pass/lease", Release4.Lease(world.Time.GetUtcNow()), null, default);

        (await running).ShouldBe(LeaseOutcome.Lost);
        world.Time.Elapsed.TotalSeconds.ShouldBe(15);
        status.ToReport().LastError.ShouldBe("Another process took over the work.");
    });

    [Fact]
    public void Leases_have_the_bytes_of_release_4() => Run(isInline: false, TestSeed.Value, async world =>
    {
        await world.Settings.PutAsync("pass/lease", Release4.Lease(world.Time.GetUtcNow().AddMinutes(1)), 0, default);
        Task running = world.Add().FinishAsync();

        await world.WaitAsync(60.5);

        world.Worked.ShouldBeEmpty();
        Encoding.UTF8.GetString((await world.Settings.FindAsync("pass/lease", default))!.Value.Span)
            .ShouldBe("""{"owner":"00000001-0000-0000-0000-000000000000","end":"2027-03-03T10:32:00+00:00"}""");
        await running;
    });

    private static void StopAtEachCall(bool isInline, double seconds, Action<PassWorld> check)
    {
        for (int call = 1, stops = 0; stops == call - 1; call++)
        {
            Run(isInline, TestSeed.Value + call, async world =>
            {
                Worker first = world.Add();
                first.BeforeCall = number =>
                {
                    if (number == call)
                    {
                        stops++;
                        first.Pause(seconds);
                    }
                };
                Task stopped = first.FinishAsync();
                await world.WaitAsync(0.5);
                await world.Add().FinishAsync();
                await (seconds < Forever ? stopped : Task.CompletedTask);

                world.Worked.Distinct().Count().ShouldBe(Items);
                check(world);
            });
        }
    }
}
