namespace Ambry.Metadata.Importing;

/// <summary>The state of a key in a bucket that falls back to a source. The numbers are stored.</summary>
public enum KeyMark : byte
{
    /// <summary>The source may have versions that are not here.</summary>
    None = 0,

    /// <summary>All versions have arrived, so reads do not ask the source.</summary>
    Arrived = 1,

    /// <summary>A client has removed or changed an imported version, so the import leaves the key alone.</summary>
    Changed = 2,
}
