using Ambry.Import.Sources;

namespace Ambry.Import;

/// <summary>The job of an import, as its work sees it. Thread safe.</summary>
internal interface IImportJob : IImportReport
{
    long CountOf(string counter);

    void Count(string counter, long value);

    /// <summary>Lets a restart continue from here, with the present counters and lines.</summary>
    ValueTask CheckpointAsync(ImportProgress progress);
}

/// <summary>The stages of a run. Their numbers are stored.</summary>
internal enum ImportStage
{
    Plan,
    Count,
    SetUp,
    Copy,
    Compare,
    End,
}

/// <summary>What an operator has asked of one run. Immutable.</summary>
/// <param name="BytesPerSecond">0 for no limit.</param>
internal sealed record ImportOptions(
    IReadOnlyList<string> Buckets,
    bool Users,
    bool IsDryRun,
    bool Removes,
    bool VerifiesContent,
    long BytesPerSecond,
    int Parallel)
{
    /// <summary>
    /// What the run settles if it ends without problems; see <see cref="ImportDefinition.Unsettled"/>.
    /// </summary>
    public IReadOnlyList<string> ListSubjects() => Users ? [.. Buckets, ImportDefinition.Users] : Buckets;
}

/// <summary>The position of a run. It holds no secret. Layout: docs/formats.md, "Imports". Immutable.</summary>
internal sealed record ImportProgress(string Name, ImportOptions Options)
{
    public ImportStage Stage { get; init; }

    /// <summary>The buckets that the plan has admitted.</summary>
    public IReadOnlyList<SourceBucket> Buckets { get; init; } = [];

    /// <summary>The index of the bucket that the stage works on.</summary>
    public int Bucket { get; init; }

    /// <summary>The last key of that bucket that the stage has finished.</summary>
    public byte[] After { get; init; } = [];
}

/// <summary>The names of a job's counters, which `ambryctl` and the console read.</summary>
internal static class ImportCounters
{
    public const string Versions = "versions";
    public const string Bytes = "bytes";
    public const string VersionsDone = "versions done";
    public const string BytesDone = "bytes done";
    public const string Copied = "versions copied";
    public const string Compared = "versions compared";
    public const string Extra = "versions only here";
    public const string Archived = "versions archived";
    public const string Problems = "problems";
    public const string SecondsLeft = "seconds left";
    public const string Fallback = "fallback";

    /// <summary>Only one task may add to a counter.</summary>
    public static void Add(this IImportJob job, string counter, long amount)
    {
        if (amount != 0)
        {
            job.Count(counter, job.CountOf(counter) + amount);
        }
    }
}
