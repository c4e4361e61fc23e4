namespace Ambry.Log;

/// <summary>When an append is acknowledged.</summary>
public enum DurabilityMode
{
    /// <summary>After an fdatasync that many appends share. The default.</summary>
    Group,

    /// <summary>Once in the page cache, which is synced every few seconds. Safe only with other replicas.</summary>
    Interval,

    /// <summary>After an fdatasync of its own.</summary>
    Each,
}
