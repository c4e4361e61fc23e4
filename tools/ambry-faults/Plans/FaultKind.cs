namespace Ambry.Faults.Plans;

/// <summary>The reversible faults that can be injected into a node.</summary>
internal enum FaultKind
{
    /// <summary>The process is stopped gracefully and restarted.</summary>
    Stop,

    /// <summary>The process is killed and restarted.</summary>
    Kill,

    /// <summary>The process is frozen, like a suspended machine.</summary>
    Pause,

    /// <summary>The node is partitioned from all others, in both directions.</summary>
    CutOff,

    /// <summary>Every disk call is delayed.</summary>
    SlowDisk,

    /// <summary>The disks have no free space.</summary>
    FullDisk,

    /// <summary>Every disk read fails.</summary>
    UnreadableDisk,

    /// <summary>The process is killed and loses all its data, or a disk is emptied while its process runs.</summary>
    Replace,
}

/// <summary>The names of faults, as people write them. Pure.</summary>
internal static class FaultKinds
{
    public static readonly IReadOnlyList<FaultKind> All = Enum.GetValues<FaultKind>();

    private static readonly (FaultKind Kind, string Name)[] Names =
    [
        (FaultKind.Stop, "stop"), (FaultKind.Kill, "kill"), (FaultKind.Pause, "pause"), (FaultKind.CutOff, "cut-off"),
        (FaultKind.SlowDisk, "slow-disk"), (FaultKind.FullDisk, "full-disk"),
        (FaultKind.UnreadableDisk, "unreadable-disk"), (FaultKind.Replace, "replace"),
    ];

    public static string NameOf(FaultKind kind) => Names.Single(pair => pair.Kind == kind).Name;

    public static bool TryParse(string name, out FaultKind kind)
    {
        foreach ((FaultKind known, string text) in Names)
        {
            if (string.Equals(text, name, StringComparison.OrdinalIgnoreCase))
            {
                kind = known;
                return true;
            }
        }

        kind = default;
        return false;
    }
}
