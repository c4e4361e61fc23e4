using System.Text.RegularExpressions;

namespace Ambry.Identity.Iam.Entities;

/// <summary>AWS's rules for one entity, shared by the API and the access file. Faults throw QueryException.</summary>
internal static partial class EntityRules
{
    public const int AccessKeysMax = 2;
    public const int GroupsMax = 10;
    public const int AttachedMax = 20;
    public const int VersionsMax = 5;
    public const int TagsMax = 50;
    public const int ManagedSizeMax = 6144;
    public const int TrustSizeMax = 4096;
    public const int SessionSecondsMax = 43_200;

    private const int InlineNameLengthMax = 128;
    private const int DescriptionLengthMax = 1000;
    private const int ClientIdsMax = 100;
    private const int ClientIdLengthMax = 255;
    private const int ThumbprintsMax = 5;

    public static void Check(IamEntity entity)
    {
        CheckTags(entity.Tags);
        if (entity is OidcProvider provider)
        {
            CheckProvider(provider);
            return;
        }

        CheckName(entity.Name, $"{entity.Kind.Word} name", entity.Kind.NameLengthMax);
        CheckPath(entity.Path);
        switch (entity)
        {
            case IamIdentity identity:
                CheckIdentity(identity);
                break;
            case ManagedPolicy policy:
                CheckDescription(policy.Description);
                Limit(policy.Versions.Count, VersionsMax, "VersionsPerPolicy");
                int size = policy.Versions.Max(version => version.Document.IsMinio ? 0 : version.Document.Size);
                Limit(size, ManagedSizeMax, "PolicySize");
                break;
            default:
                break;
        }
    }

    public static string CheckName(string name, string what, int lengthMax) =>
        name.Length <= lengthMax && NamePattern.IsMatch(name)
            ? name
            : throw IamErrors.Validation(
                $"The {what} '{IamErrors.Quote(name)}' is invalid. It must have 1 to {lengthMax} letters, digits "
                + "or any of +=,.@_-");

    public static string CheckInlineName(string name) => CheckName(name, "policy name", InlineNameLengthMax);

    public static string CheckPath(string path) => PathPattern.IsMatch(path)
        ? path
        : throw IamErrors.Validation(
            $"The path '{IamErrors.Quote(path)}' is invalid. It must begin and end with / and have at most 512 "
            + "characters of ASCII without spaces, * and ?");

    public static void CheckTags(IReadOnlyList<IamTag> tags)
    {
        Limit(tags.Count, TagsMax, "TagsPerResource");
        var keys = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach ((string key, string value) in tags)
        {
            if (key.Length is 0 or > 128 || value.Length > 256 || !TagPattern.IsMatch(key + value))
            {
                throw IamErrors.Validation(
                    $"The tag '{IamErrors.Quote(key)}' is invalid. A key has 1 to 128 and a value up to 256 "
                    + "letters, digits, spaces or any of _.:/=+-@");
            }

            if (key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase))
            {
                throw IamErrors.InvalidInput("Tag keys that begin with aws: are reserved.");
            }

            if (!keys.Add(key))
            {
                throw IamErrors.InvalidInput($"Duplicate tag key {key}. Tag keys are case insensitive.");
            }
        }
    }

    /// <param name="quota">AWS's name of the limit.</param>
    public static void Limit(int actual, int max, string quota)
    {
        if (actual > max)
        {
            throw IamErrors.LimitExceeded($"Cannot exceed quota for {quota}: {max}");
        }
    }

    [GeneratedRegex(@"\A[A-Za-z0-9+=,.@_-]+\z")]
    private static partial Regex NamePattern { get; }

    /// <summary>A wildcard in a path would make the entity's ARN unusable in policies.</summary>
    [GeneratedRegex(@"\A/([!-~-[*?]]{1,510}/)?\z")]
    private static partial Regex PathPattern { get; }

    [GeneratedRegex(@"\A[\p{L}\p{Z}\p{N}_.:/=+@-]*\z")]
    private static partial Regex TagPattern { get; }

    [GeneratedRegex(@"\A[0-9A-Fa-f]{40}\z")]
    private static partial Regex ThumbprintPattern { get; }

    private static void CheckIdentity(IamIdentity identity)
    {
        EntityKind kind = identity.Kind;
        Limit(identity.AttachedPolicyIds.Count, AttachedMax, $"PoliciesPer{kind.Title}");
        if (identity.InlinePolicies.Sum(policy => policy.Document.Size) > kind.InlineSizeMax)
        {
            throw IamErrors.LimitExceeded(
                $"Maximum policy size of {kind.InlineSizeMax} bytes exceeded for {kind.Word} {identity.Name}");
        }

        if (identity is IamUser user)
        {
            Limit(user.GroupIds.Count, GroupsMax, "GroupsPerUser");
            Limit(user.AccessKeys.Count, AccessKeysMax, "AccessKeysPerUser");
        }
        else if (identity is IamRole role)
        {
            CheckDescription(role.Description);
            Limit(role.Trust.Size, TrustSizeMax, "ACLSizePerRole");
            if (role.MaxSessionSeconds is < IamRole.SessionSecondsDefault or > SessionSecondsMax)
            {
                throw IamErrors.Validation(
                    $"The maximum session duration must be {IamRole.SessionSecondsDefault} to {SessionSecondsMax} "
                    + "seconds.");
            }
        }
    }

    private static void CheckDescription(string? text)
    {
        if (text is not null
            && (text.Length > DescriptionLengthMax || text.Any(c => char.IsControl(c) && !"\t\r\n".Contains(c))))
        {
            throw IamErrors.Validation(
                $"A description has at most {DescriptionLengthMax} characters and no control characters.");
        }
    }

    private static void CheckProvider(OidcProvider provider)
    {
        if (provider.Url.Length > EntityKind.Provider.NameLengthMax
            || provider.Url.Any(c => c is <= ' ' or > '~' or '?' or '#' or '*' or '@')
            || !Uri.TryCreate(provider.Url, UriKind.Absolute, out Uri? url) || url.Scheme is not ("https" or "http"))
        {
            throw IamErrors.InvalidInput(
                $"The URL '{IamErrors.Quote(provider.Url)}' is invalid. It must begin with https://, have at most "
                + $"{EntityKind.Provider.NameLengthMax} characters and no user name, query or fragment.");
        }

        Limit(provider.ClientIds.Count, ClientIdsMax, "ClientIdsPerOpenIdConnectProvider");
        if (provider.ClientIds.Any(id => id.Length is 0 or > ClientIdLengthMax || id.Any(char.IsControl)))
        {
            throw IamErrors.Validation($"A client id has 1 to {ClientIdLengthMax} printable characters.");
        }

        if (provider.Thumbprints.Count > ThumbprintsMax || !provider.Thumbprints.All(ThumbprintPattern.IsMatch))
        {
            // Only the length is a constraint of the service model.
            string message = $"A provider has at most {ThumbprintsMax} thumbprints of 40 hexadecimal digits each.";
            throw provider.Thumbprints.Any(print => print.Length != 40)
                ? IamErrors.Validation(message)
                : IamErrors.InvalidInput(message);
        }
    }
}
