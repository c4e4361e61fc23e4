using System.Buffers.Binary;
using System.DirectoryServices.Protocols;
using System.Globalization;
using System.Text;

namespace Ambry.Identity.Ldap;

/// <summary>Reads a person's entry in the dialects of the common directories; see ADR 0163. Immutable.</summary>
internal sealed class LdapEntry(SearchResultEntry entry)
{
    /// <summary>The attributes to ask for.</summary>
    public static readonly string[] Types =
    [
        BinaryId, "entryUUID", "ipaUniqueID", "nsUniqueId", "uid", "sAMAccountName", "objectSid", "primaryGroupID",
        "userAccountControl", "accountExpires", "nsAccountLock", "pwdAccountLockedTime", "pwdEndTime",
        "krbPrincipalExpiration", "ak-active",
    ];

    private const string BinaryId = "objectGUID";
    private const int AccountDisabledFlag = 2;
    private const int IdLengthMax = 128;

    /// <summary>As the directory spells it.</summary>
    public string RawDn => entry.DistinguishedName;

    /// <exception cref="InvalidDataException">The DN is malformed.</exception>
    public string Dn => DistinguishedNames.TryNormalize(RawDn)
        ?? throw new InvalidDataException("the directory has returned a malformed or overlong DN");

    /// <summary>The ids that outlast a change of the DN, as TYPE:VALUE, with the preferred one first.</summary>
    public string[] Ids =>
    [
        // Authentik passes on any attribute that a user has, so only its own id counts there.
        .. from type in IsOfAuthentik ? ["uid"] : (string[])[BinaryId, "entryUUID", "ipaUniqueID", "nsUniqueId"]
           from bytes in BytesOf(type).Take(1)
           let value = type == BinaryId ? Convert.ToHexString(bytes) : Encoding.UTF8.GetString(bytes)
           where value.Length is > 0 and <= IdLengthMax && value.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
           select $"{type}:{value.ToLowerInvariant()}",
    ];

    /// <summary>Every account of Active Directory has this attribute, but a hardened domain hides it.</summary>
    public bool HidesState => IsOfActiveDirectory && NumberOf("userAccountControl") is null;

    /// <summary>The global catalog lacks this attribute.</summary>
    public bool HidesExpiry => IsOfActiveDirectory && NumberOf("accountExpires") is null;

    /// <summary>The SID of the group, usually Domain Users, that does not list this member.</summary>
    public string? PrimaryGroup =>
        BytesOf("objectSid").FirstOrDefault() is [1, > 1 and var count, 0, 0, 0, 0, 0, var authority, .. var parts]
        && parts.Length == count * sizeof(uint) && NumberOf("primaryGroupID") is { } own
            ? $"S-1-{authority}-" + string.Concat(parts.Chunk(sizeof(uint)).SkipLast(1)
                .Select(part => $"{BinaryPrimitives.ReadUInt32LittleEndian(part)}-")) + own
            : null;

    private bool IsOfAuthentik => TextsOf("ak-active").Any();

    private bool IsOfActiveDirectory => !IsOfAuthentik && BytesOf(BinaryId).Any() && TextsOf("sAMAccountName").Any();

    /// <summary>The filter that finds the entry with one of <see cref="Ids"/>.</summary>
    public static string FilterOf(string id) => id.Split(':', 2) switch
    {
        [BinaryId, var hex] => $"({BinaryId}={string.Concat(hex.Chunk(2).Select(pair => $"\\{new string(pair)}"))})",
        var parts => LdapFilters.Fill($"({parts[0]}=%s)", parts[^1]),
    };

    public IEnumerable<string> TextsOf(string type) => BytesOf(type).Select(Encoding.UTF8.GetString);

    /// <summary>A lock after wrong passwords does not count, because a stranger can cause it.</summary>
    public bool IsDisabled(DateTimeOffset now) =>
        (NumberOf("userAccountControl") & AccountDisabledFlag) > 0
        || (NumberOf("accountExpires") is > 0 and var end && end < now.ToFileTime())
        || TextsOf("nsAccountLock").Contains("true", StringComparer.OrdinalIgnoreCase)
        || TextsOf("ak-active").Contains("false", StringComparer.OrdinalIgnoreCase)
        || TextsOf("pwdAccountLockedTime").Contains("000001010000Z")
        || TextsOf("pwdEndTime").Concat(TextsOf("krbPrincipalExpiration")).Any(text => TimeOf(text) <= now);

    /// <summary>A GeneralizedTime (RFC 4517, 3.3.13). Kerberos writes the start of 1970 for "never".</summary>
    private static DateTimeOffset? TimeOf(string text) => DateTimeOffset.TryParseExact(
        text,
        ["yyyyMMddHHmmss.FFFFFFFK", "yyyyMMddHHmmK", "yyyyMMddHHK"],
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal,
        out DateTimeOffset time) && time != DateTimeOffset.UnixEpoch ? time : null;

    private IEnumerable<byte[]> BytesOf(string type) =>
        entry.Attributes[type]?.GetValues(typeof(byte[])).Cast<byte[]>() ?? [];

    private long? NumberOf(string type) => long.TryParse(TextsOf(type).FirstOrDefault(), out long one) ? one : null;
}
