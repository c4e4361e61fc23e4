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
    /// <summary>Whether the operator has named no bucket.</summary>
    public bool HasAllBuckets { get; init; }

    /// <summary>Whether what the import made follows the source although it was changed or deleted here.</summary>
    public bool Restores { get; init; }

    /// <summary>Whether the source's settings may publish, expire or lock objects that are not from it.</summary>
    public bool AppliesSettings { get; init; }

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

    /// <inheritdoc cref="ImportOrigin.IsSuccessor"/>
    public bool IsSuccessor { get; init; }

    /// <summary>False in the job of an earlier release, whose plan knew nothing of hidden keys.</summary>
    public bool IsProbed { get; init; }

    /// <summary>The subjects with a problem; null in the job of an earlier release.</summary>
    public IReadOnlyList<string>? Troubled { get; init; }

    /// <summary>The buckets that the run leaves alone, because their fall-back has ended.</summary>
    public IReadOnlyList<string> Complete { get; init; } = [];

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
    public const string Hidden = "versions hidden";
    public const string Unchecked = "versions unchecked";
    public const string Unsearched = "searches failed";
    public const string Repaired = "versions repaired";
    public const string Kept = "changes kept";
    public const string LeftOut = "left out";
    public const string Widened = "wider rights";
    public const string Waived = "waived";
    public const string Problems = "problems";
    public const string SecondsLeft = "seconds left";
    public const string Fallback = "fallback";
    public const string Unreadable = "versions unreadable";
    public const string VersionsFreed = "versions freed";
    public const string BytesFreed = "bytes freed";

    /// <summary>The clauses that qualify "everything has arrived"; empty if there are none.</summary>
    public static string DescribeRemarks(this IImportJob job) => string.Concat(
        new[] { Waived, LeftOut, Unchecked, Kept, Extra, Widened }.Where(counter => job.CountOf(counter) > 0)
            .Select(counter => $"; {counter}: {job.CountOf(counter)}"));

    /// <summary>Only one task may add to a counter.</summary>
    public static void Add(this IImportJob job, string counter, long amount)
    {
        if (amount != 0)
        {
            job.Count(counter, job.CountOf(counter) + amount);
        }
    }
}
