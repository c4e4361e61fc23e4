namespace Ambry.Objects.Undo;

/// <summary>The parts of a key's earlier state that a restore leaves out on purpose; docs/undo.md lists them.</summary>
public static class Omissions
{
    public const string Acl = "its ACL; repeat with --acls";
    public const string Overwritten = "an overwritten or earlier object; use --at or --id";
    public const string NotPublic = "it was removed before the bucket became public; use --id or --to";
    public const string Newer = "it did not exist then; --delete-newer deletes it";
    public const string NewerVersions = "its newer versions stay; --delete-newer deletes them";
    public const string Appended = "an append since then stays";
    public const string Hidden = "it stays behind a delete marker, as it was";
    public const string Rewritten = "its delete marker stays, because it has a newer version";
    public const string Covered = "it has a newer version, which stays current";
    public const string Marker = "a removed delete marker, which would hide the present object; use --at";
    public const string NullVersion = "a null version, because the key has another; use --id";
    public const string Retention = "a version without retention returns with the bucket's default";
    public const string Versions = "its other versions, which return only to their own or a restored bucket";

    /// <summary>Names the omissions that a second request can restore; null for the others.</summary>
    public static string? CodeOf(string omission) => omission switch
    {
        Acl => nameof(Acl),
        Overwritten => nameof(Overwritten),
        NotPublic => nameof(NotPublic),
        _ => null,
    };
}
