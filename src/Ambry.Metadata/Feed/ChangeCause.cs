namespace Ambry.Metadata.Feed;

/// <summary>The operation that caused a change. Commands and records store the values.</summary>
public enum ChangeCause : byte
{
    Other = 0,
    Put = 1,
    Post = 2,
    Copy = 3,
    CompleteUpload = 4,
    Append = 5,
    Rename = 6,
    Delete = 7,
    PutTags = 8,
    DeleteTags = 9,
    PutAcl = 10,
    PutRetention = 11,
    PutLegalHold = 12,
    Lifecycle = 13,
    Import = 14,

    /// <summary>Another store replicated the change to this one.</summary>
    Replication = 15,

    /// <summary>This store saved an event that its target rejected.</summary>
    DeadLetter = 16,
    Undelete = 17,
    UpdateTtl = 18,

    /// <summary>This store merged a change of another site.</summary>
    Site = 19,

    /// <summary>An operator dropped a version whose content was lost. No other copy may follow it.</summary>
    Loss = 20,
}
