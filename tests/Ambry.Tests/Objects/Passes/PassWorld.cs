using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Passes;
using Ambry.Testing.Metadata;
using Ambry.Testing.Simulation;
using Shouldly;

namespace Ambry.Tests.Objects.Passes;

/// <summary>Gateways that share one pass over items of a second each, on one thread and in simulated time.</summary>
/// <param name="isInline">Whether the lease is a part of the position, as that of lifecycle rules is.</param>
internal sealed class PassWorld(bool isInline)
{
    public const int Items = 100;

    private int _gateways;

    public SimTime Time { get; } = new(new DateTimeOffset(2027, 3, 3, 10, 30, 0, TimeSpan.Zero));

    public ISystemSettings Settings { get; } = new ModelMetadataStore(1, 1).Settings;

    /// <summary>Each item that was worked on, with repetitions.</summary>
    public List<int> Worked { get; } = [];

    public List<LeaseOutcome> Outcomes { get; } = [];

    public static void Run(bool isInline, int seed, Func<PassWorld, Task> body)
    {
        var world = new PassWorld(isInline);
        Should.NotThrow(() => OneThread.Run(() => body(world), seed, world.Time.TryFireNext), $"seed {seed}");
    }

    public Worker Add(TimeSpan skew = default) => new(this, new Guid(++_gateways, 0, 0, new byte[8]), skew, isInline);

    public Task WaitAsync(double seconds) => Time.WaitAsync(TimeSpan.FromSeconds(seconds));

    internal sealed record Position(int Next = 0, bool IsRequested = false)
    {
        public LeaseRecord? Lease { get; init; }
    }

    internal sealed class Worker
    {
        private readonly PassWorld _world;
        private readonly LeaseCodec _codec = LeaseCodec.Separate;
        private TimeSpan _wakesAt;
        private int _calls;

        public Worker(PassWorld world, Guid id, TimeSpan skew, bool isInline)
        {
            _world = world;
            Line = new SettingsLine(world.Settings, world.Time) { BeforeRead = OnCallAsync, BeforeWrite = OnCallAsync };
            var clock = new ShiftedClock(world.Time) { Shift = skew };
            var json = (JsonTypeInfo<Position>)JsonSerializerOptions.Default.GetTypeInfo(typeof(Position));
            Setting = new PassSetting<Position>(Line, "pass", json, stored => stored ?? new());
            Lease = new WorkLease(Line, isInline ? "pass" : "pass/lease", id, clock, isShared: true);
            if (isInline)
            {
                _codec = new LeaseCodec(
                    _codec.Length,
                    stored => Setting.Decode(stored).Lease,
                    (stored, lease) => Setting.Encode(Setting.Decode(stored) with { Lease = lease }),
                    IsInline: true);
            }
        }

        public SettingsLine Line { get; }

        public PassSetting<Position> Setting { get; }

        public WorkLease Lease { get; }

        /// <summary>Receives the number of each read or write of a setting before it takes effect.</summary>
        public Action<int> BeforeCall { get; set; } = _ => { };

        public void Pause(double seconds) => _wakesAt = _world.Time.Elapsed + TimeSpan.FromSeconds(seconds);

        /// <summary>Tries every second, as a worker's loop does, until the pass has ended.</summary>
        public async Task FinishAsync()
        {
            while (Setting.Decode(await _world.Settings.FindAsync("pass", default)).Next < Items)
            {
                _world.Time.Elapsed.ShouldBeLessThan(TimeSpan.FromHours(1), "the pass does not advance");
                try
                {
                    _world.Outcomes.Add(
                        await new Pass<Position>(Lease, Setting) { Codec = _codec }.RunAsync(StepAsync, default));
                }
                catch (IOException)
                {
                    Line.Restore();
                }

                await _world.WaitAsync(1);
            }
        }

        private async ValueTask StepAsync(Pass<Position> pass, CancellationToken token)
        {
            for (int item = pass.State.Next; item < Items; item++)
            {
                await pass.ReachAsync(stored => Move(stored, item));
                await WakeAsync();
                await _world.Time.WaitAsync(TimeSpan.FromSeconds(1), token);
                _world.Worked.Add(item);
            }

            await pass.SaveAsync(stored => Move(stored, Items));

            Position Move(Position stored, int next)
            {
                stored.Next.ShouldBe(pass.State.Next, "two holders have stored positions in turn");
                return stored with { Next = next };
            }
        }

        private Task OnCallAsync(string name)
        {
            BeforeCall(++_calls);
            return WakeAsync();
        }

        private async Task WakeAsync()
        {
            await Task.Yield();
            while (_wakesAt > _world.Time.Elapsed)
            {
                await _world.Time.WaitAsync(_wakesAt - _world.Time.Elapsed);
            }
        }
    }
}
