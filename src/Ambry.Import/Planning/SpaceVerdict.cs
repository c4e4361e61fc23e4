namespace Ambry.Import.Planning;

/// <summary>Whether the copy and the freeing of MinIO's drives can end, in the words of plan and status.</summary>
/// <param name="NeededBytes">For the missing copies, on all disks together.</param>
internal sealed record SpaceVerdict(long NeededBytes)
{
    /// <summary>With MinIO's files beside the copies.</summary>
    public FinalFill Copy { get; init; }

    /// <summary>Without MinIO's files.</summary>
    public FinalFill Freeing { get; init; }

    public string Fills => $"the copy takes {NeededBytes >> 20} MiB; the fullest disk is then {Copy.Percent} % full, "
        + $"and {Freeing.Percent} % after 'ambryctl import free'";

    /// <summary>Null if the copy can end.</summary>
    public (string Problem, string Remedy)? Hindrance => Copy.Fits ? null : (
        $"The copy of MinIO's drives waits for room, because it would fill a disk to {Copy.Percent} %",
        "Clients are served from MinIO's files meanwhile, and lifecycle rules and quotas wait. "
        + $"The copy begins by itself once each disk has {Copy.Lack} more. "
        + (Freeing.Fits
            ? "Or give up the way back with 'ambryctl import free --yes', which removes MinIO's files as it copies."
            : $"Removing MinIO's files would not suffice: that needs {Freeing.Lack} more."));

    /// <summary>Null if the freeing can end.</summary>
    public string? FreeingRefusal => Freeing.Fits ? null
        : $"the freeing cannot end: a disk would be {Freeing.Percent} % full, and each needs {Freeing.Lack} more; "
            + "see 'Space' in docs/operations/minio-drives.md";

    public void Report(IImportReport report)
    {
        report.Conclude(Fills);
        if (Hindrance is var (problem, remedy))
        {
            report.Conclude($"{problem}. {remedy}");
        }
    }
}

/// <param name="Percent">Of the fullest disk; may exceed 100.</param>
/// <param name="LackingBytes">On the disk that lacks most; 0 if the work can end.</param>
internal readonly record struct FinalFill(int Percent, long LackingBytes)
{
    public bool Fits => LackingBytes == 0;

    public string Lack => $"{(LackingBytes >> 20) + 1} MiB";
}
