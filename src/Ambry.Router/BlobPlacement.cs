namespace Ambry.Router;

/// <summary>Where a blob begins in a disk set with fast disks. It goes to the slow ones if those lack room.</summary>
public enum BlobPlacement
{
    /// <summary>Only a small blob begins on fast disks. No blob is converted, so each can be undeleted.</summary>
    Unstaged,

    /// <summary>Begins on fast disks. A large blob is coded when it cools.</summary>
    Auto,

    /// <summary>Begins on fast disks, cools last, and keeps its copies.</summary>
    Fast,

    Slow,
}
