using System.CommandLine;
using System.Globalization;
using Ambry.Bench.Engine;
using Ambry.Metadata.Storage.Engine;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// `bench mapping-child`: the processes that the start-up case starts and kills. Each reports to its parent on standard
/// output.
/// </summary>
internal static class MetadataChildCommand
{
    public const string Filled = "filled";
    public const string Opened = "opened";

    private const string Verb = "mapping-child";
    private const int Writers = 64;

    private static readonly Option<string> Dir = new("--dir") { Required = true };
    private static readonly Option<int> Keys = new("--keys");
    private static readonly Option<int> Shards = new("--shards");

    public static Command Create()
    {
        var fill = new Command("fill") { Dir, Keys, Shards };
        fill.SetAction((parsed, token) => FillAsync(
            parsed.GetValue(Dir)!, parsed.GetValue(Shards), parsed.GetValue(Keys), token));
        var open = new Command("open") { Dir, Keys, Shards };
        open.SetAction((parsed, token) => OpenAsync(parsed.GetValue(Dir)!, parsed.GetValue(Shards), token));
        return new Command(Verb) { Hidden = true, Subcommands = { fill, open } };
    }

    public static Child Start(string what, string folder, int shards, int keys) =>
        Child.StartVerb(Verb, what, "--dir", folder, "--shards", $"{shards}", "--keys", $"{keys}");

    /// <summary>Commits keys, reports the rate and memory use, and continues until killed.</summary>
    private static async Task FillAsync(string dir, int shards, int keys, CancellationToken token)
    {
        var time = TimeProvider.System;
        await using var member = await SingleMember.OpenAsync(dir, shards, time, token);
        var bucket = await MetadataLoad.BucketAsync(member.Store, time, token);
        long start = time.GetTimestamp();
        await MetadataLoad.CommitAllAsync(member.Store, bucket, keys, Writers, token);
        double rate = keys / time.GetElapsedTime(start).TotalSeconds;
        long peak = Status("VmHWM:");
        Console.WriteLine($"{Filled} {(long)rate} {peak} {GC.GetTotalMemory(forceFullCollection: true)}");
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(
            async () =>
            {
                for (long number = keys + writer; ; number += Writers)
                {
                    await MetadataLoad.CommitAsync(member.Store, bucket, number, token);
                }
            },
            token)));
    }

    /// <summary>Opens a metadata store, reports the time, replay size and memory use, and closes it.</summary>
    private static async Task OpenAsync(string dir, int shards, CancellationToken token)
    {
        var time = TimeProvider.System;
        long start = time.GetTimestamp();
        await using var member = await SingleMember.OpenAsync(dir, shards, time, token);
        var elapsed = time.GetElapsedTime(start);
        var processor = Environment.CpuUsage.TotalTime;
        int replayed = member.Local.Shards.Sum(shard => ((ShardEngine)shard.State).MemtableCount);
        Console.WriteLine(
            $"{Opened} {(long)elapsed.TotalMicroseconds} {replayed} {GC.GetTotalMemory(forceFullCollection: true)} "
            + $"{(long)processor.TotalMicroseconds}");
    }

    /// <summary>A field of this process's Linux status, in bytes; 0 on other systems.</summary>
    private static long Status(string name)
    {
        const string Path = "/proc/self/status";
        string? line = File.Exists(Path)
            ? File.ReadLines(Path).FirstOrDefault(one => one.StartsWith(name, StringComparison.Ordinal))
            : null;
        return line is null
            ? 0
            : long.Parse(line[name.Length..].Replace("kB", "", StringComparison.Ordinal), CultureInfo.InvariantCulture)
                * 1024;
    }
}
