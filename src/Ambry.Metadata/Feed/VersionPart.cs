namespace Ambry.Metadata.Feed;

/// <summary>The part of a version that an update changed. Records store the values.</summary>
public enum VersionPart : byte
{
    None = 0,
    Tags = 1,
    Acl = 2,
    Lock = 3,
    Encryption = 4,
    Other = 5,
}
