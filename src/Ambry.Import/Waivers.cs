namespace Ambry.Import;

/// <summary>The kinds of differences that are problems until an operator waives them. The names are stored.</summary>
internal static class Waivers
{
    public const string ETags = "etags";
    public const string HiddenKeys = "hidden-keys";
    public const string LocalChanges = "local-changes";
    public const string Settings = "settings";
    public const string Tags = "tags";
    public const string Users = "users";
    public const string Versions = "versions";

    public static IReadOnlyList<string> All { get; } =
        [ETags, HiddenKeys, LocalChanges, Settings, Tags, Users, Versions];
}
