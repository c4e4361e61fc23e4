using System.CommandLine;
using Ambry.Bench.Backups;
using Ambry.Bench.Cluster;
using Ambry.Bench.DiskSets;
using Ambry.Bench.Engine;
using Ambry.Bench.Growth;
using Ambry.Bench.Peers;

namespace Ambry.Bench.S3;

/// <summary>`bench s3`, `peers`, `disks` and `growth`: measure `ambry` against its budget and other servers.</summary>
internal static class S3Command
{
    private static readonly IS3Case[] Cases =
    [
        new StartCase(), new GetCase(), new PutCase(), new NamesCase(), new TlsCase(), new ManyCase(), new SteadyCase(),
        new SpaceCase(), new EncryptionCase(), new PolicyCase(), new AccessLogCase(), new BaselineCase(),
        new UndoCase(),
        new ConsoleCase(),
    ];

    private static readonly TimeSpan LongLength = TimeSpan.FromMinutes(10);

    /// <summary>A long load is evaluated in quarters.</summary>
    private static readonly TimeSpan LongLengthMin = TimeSpan.FromSeconds(4);

    private static readonly Option<string> Dir = BenchOptions.Dir();
    private static readonly Option<bool> Quick = BenchOptions.Quick();
    private static readonly Option<string[]> Only = BenchOptions.Only(Cases.Select(one => one.Name));
    private static readonly Option<int> Rounds = BenchOptions.Rounds(3);

    private static readonly Option<string?> Binary = BenchOptions.Binary();

    private static readonly Option<string?> Baseline = new("--baseline")
    {
        Description = "Another ambry, such as an earlier commit's, for the cases that compare builds.",
    };

    private static readonly Option<double> Seconds = new("--seconds")
    {
        Description = "How long one load takes, in whole seconds; that of the case 'steady' takes 600 without it.",
        DefaultValueFactory = _ => 5,
    };

    private static readonly Option<int> Keys = new("--keys")
    {
        Description = "Objects of the cases 'many', 'space', 'console' and 'find'.",
        DefaultValueFactory = _ => 1_000_000,
    };

    private static readonly Option<bool> OneCore = new("--one-core")
    {
        Description = "Bind ambry, but not the peers, to one core, with the heap of a processor with a small cache.",
    };

    private static readonly Option<int> GrownKeys = new("--keys")
    {
        Description = "Objects of the case 'keys'.",
        DefaultValueFactory = _ => 10_000_000,
    };

    private static readonly Option<string?> Stores = new("--stores")
    {
        Description = "A folder that keeps the filled stores of the cases 'keys' and 'find' for later runs.",
    };

    private static readonly Option<int> Gigabytes = new("--gigabytes")
    {
        Description = "The size of the object of the case 'object'.",
        DefaultValueFactory = _ => 100,
    };

    private static readonly Option<string?> Json = new("--json")
    {
        Description = "A file for the figures with all their samples.",
    };

    public static Command Create()
    {
        var command = new Command("s3", "The S3 endpoint of one process: loads, budget, met or not. Needs wrk.")
        {
            Dir, Binary, Baseline, Quick, Only, Rounds, Seconds, Keys, Json,
        };
        command.SetAction((parsed, token) =>
        {
            string[] only = parsed.GetValue(Only) ?? [];
            var context = ContextOf(parsed) with
            {
                Keys = parsed.GetValue(Quick) ? 2_000 : parsed.GetValue(Keys),
                Baseline = parsed.GetValue(Baseline) is { } baseline ? Path.GetFullPath(baseline) : null,
            };
            return RunAsync(
                Cases.Where(one => only.Length == 0 || only.Contains(one.Name)), context, parsed.GetValue(Json), token);
        });
        return command;
    }

    public static Command CreatePeers()
    {
        var only = BenchOptions.Only(
            ["peers", "tls", "cluster", "first", "encryption", "sync", "jobs", "deep", "rest", "keys"]);
        string[] known = ["mc", "rclone", "aws"];
        var clients = new Option<string[]>("--client")
        {
            Description = "A client of the case 'jobs'; may be repeated.",
            DefaultValueFactory = _ => known,
        }.AcceptOnlyFromAmong(known);
        var command = new Command("peers", "Ambry beside MinIO, SeaweedFS, Garage and nginx. Needs wrk.")
        {
            Dir, Binary, Baseline, Quick, only, clients, Rounds, Seconds, OneCore, GrownKeys, Stores, Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            bool quick = parsed.GetValue(Quick);
            IS3Case[] cases =
            [
                new PeersCase(), new SecureCase(), new NodesCase(), new FirstSecondsCase(), new EncryptionCase(),
                new SyncCase(quick ? 20 : 600),
                new JobsCase(parsed.GetValue(clients)!, quick ? 20 : 2_000, quick ? 20 : 512),
                new DeepCase(quick ? 100 : 20_000),
                new RestCase(TimeSpan.FromSeconds(quick ? 4 : 240)), new KeysCase(parsed.GetValue(Stores)),
            ];
            var context = ContextOf(parsed) with
            {
                IsOneCore = parsed.GetValue(OneCore),
                Keys = quick ? 20_000 : parsed.GetValue(GrownKeys),
                Baseline = parsed.GetValue(Baseline) is { } baseline ? Path.GetFullPath(baseline) : null,
            };
            string[]? names = context.IsOneCore ? ["peers"] : parsed.GetValue(only);
            if (!quick)
            {
                await Machine.WaitUntilIdleAsync(context.Report, token);
            }

            await RunAsync(
                cases.Where(one => names is not [_, ..] || names.Contains(one.Name)),
                context,
                parsed.GetValue(Json),
                token);
        });
        return command;
    }

    public static Command CreateDisks()
    {
        var only = BenchOptions.Only(["kernel", "loads", "refill", "tiers", "cooling", "recoding"]);
        var command = new Command("disks", "Erasure coding on four folders, beside MinIO and ISA-L. Needs wrk.")
        {
            Dir, Binary, Quick, only, Rounds, Seconds, Json,
        };
        command.SetAction((parsed, token) =>
        {
            IS3Case[] cases =
            [
                new KernelCase(), new LoadsCase(), new RefillCase(parsed.GetValue(Quick) ? 32 : 500),
                new TiersCase(isCooling: false), new TiersCase(isCooling: true),
                new RecodingCase(parsed.GetValue(Quick) ? 32 : 500),
            ];
            return RunAsync(
                cases.Where(one => parsed.GetValue(only) is not [_, ..] names || names.Contains(one.Name)),
                ContextOf(parsed),
                parsed.GetValue(Json),
                token);
        });
        return command;
    }

    public static Command CreateGrowth()
    {
        var only = BenchOptions.Only(["keys", "object"]);
        var synthetic = new Option<bool>("--synthetic")
        {
            Description = "Bulk-loads the keys, which then share one blob.",
        };
        var command = new Command("growth", "Many keys and one large object, each beside a tenth of it. Needs wrk.")
        {
            Dir, Binary, Quick, only, Rounds, Seconds, GrownKeys, synthetic, Gigabytes, Json,
        };
        command.SetAction((parsed, token) =>
        {
            bool quick = parsed.GetValue(Quick);
            IS3Case[] cases =
            [
                new KeysCase(isSynthetic: parsed.GetValue(synthetic)),
                new ObjectCase(quick ? 100_000_000 : parsed.GetValue(Gigabytes) * 1_000_000_000L),
            ];
            return RunAsync(
                cases.Where(one => parsed.GetValue(only) is not [_, ..] names || names.Contains(one.Name)),
                ContextOf(parsed) with { Keys = quick ? 20_000 : parsed.GetValue(GrownKeys) },
                parsed.GetValue(Json),
                token);
        });
        return command;
    }

    public static Command CreateFind()
    {
        var command = new Command("find", "`ambryctl find` beside `mc find` on a million keys. Needs mc and wrk.")
        {
            Dir, Binary, Quick, Rounds, Seconds, Keys, Stores, Json,
        };
        command.SetAction((parsed, token) => RunAsync(
            [new FindCase(parsed.GetValue(Stores))],
            ContextOf(parsed) with { Keys = parsed.GetValue(Quick) ? 2_000 : parsed.GetValue(Keys) },
            parsed.GetValue(Json),
            token));
        return command;
    }

    public static Command CreateBackup()
    {
        var only = BenchOptions.Only(["small", "large"]);
        var small = new Option<int>("--keys") { Description = "Objects of 4 KiB.", DefaultValueFactory = _ => 50_000 };
        var large = new Option<int>("--large") { Description = "Objects of 64 MiB.", DefaultValueFactory = _ => 32 };
        var command = new Command("backup", "Backups beside `rclone sync` and restic. Needs those, MinIO and wrk.")
        {
            Dir, Binary, Quick, only, Rounds, Seconds, small, large, Json,
        };
        command.SetAction((parsed, token) =>
        {
            bool quick = parsed.GetValue(Quick);
            IS3Case[] cases =
            [
                new BackupCase("small", quick ? 200 : parsed.GetValue(small), 4 << 10),
                new BackupCase("large", quick ? 1 : parsed.GetValue(large), 64 << 20),
            ];
            return RunAsync(
                cases.Where(one => parsed.GetValue(only) is not [_, ..] names || names.Contains(one.Name)),
                ContextOf(parsed),
                parsed.GetValue(Json),
                token);
        });
        return command;
    }

    private static S3Context ContextOf(ParseResult parsed)
    {
        bool quick = parsed.GetValue(Quick);
        var length = TimeSpan.FromSeconds(quick ? 1 : parsed.GetValue(Seconds));
        var context = new S3Context(
            Path.GetFullPath(parsed.GetValue(Binary) ?? SingleNode.BinaryOf(".")),
            Path.GetFullPath(Path.Combine(parsed.GetValue(Dir)!, $"bench-s3-{Environment.ProcessId}")),
            quick ? 1 : parsed.GetValue(Rounds),
            length,
            quick || parsed.GetResult(Seconds) is { Implicit: false } ? Longer(length, LongLengthMin) : LongLength,
            Keys: 0,
            new Report());
        return quick ? context with { WarmUp = length } : context;
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static async Task RunAsync(
        IEnumerable<IS3Case> cases, S3Context context, string? json, CancellationToken token)
    {
        if (cases.Any(one => one is not (ObjectCase or KernelCase)) && !Tools.IsInstalled("wrk"))
        {
            throw new InvalidOperationException("wrk is not installed; Debian has it as the package wrk.");
        }

        Directory.CreateDirectory(context.Folder);
        try
        {
            context.Report.Note(Machine.Describe(context.Folder));
            foreach (var one in cases)
            {
                Console.Error.WriteLine($"{one.Name}:");
                await one.RunAsync(context, token);
            }

            foreach (var row in context.Loads.Where(row => row.Samples.Exists(sample => sample.Result.Errors > 0)))
            {
                context.Report.Note($"{row.Load} had errors at {row.Server}, so its rate and ratios are not valid.");
            }

            context.Report.Note($"Load average at the end: {Machine.Load()}.");
            Console.WriteLine(LoadRow.Head);
            context.Loads.ForEach(Console.WriteLine);
            Console.WriteLine();
            context.Report.Print(Console.Out);
            if (json is not null)
            {
                await context.Report.WriteJsonAsync(json, token, context.Loads);
            }
        }
        finally
        {
            Directory.Delete(context.Folder, recursive: true);
        }
    }
}
