namespace Ambry.Identity.External;

/// <summary>Why a person of the directory is suspended. The names are the stored format.</summary>
internal enum Absence
{
    /// <summary>The directory shows no such entry.</summary>
    Gone,

    /// <summary>The account is disabled or expired.</summary>
    Disabled,

    /// <summary>An entry with another lasting id has the DN.</summary>
    Replaced,

    /// <summary>An entry has the DN, but no lasting id shows whose it is.</summary>
    Unproven,

    /// <summary>The DN is gone, and the directory refuses or hides the lasting ids.</summary>
    Unsearched,
}
