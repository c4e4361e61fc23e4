using System.Globalization;

namespace Ambry.Access.Policies;

/// <summary>The value of Principal or NotPrincipal. Immutable.</summary>
internal sealed class PrincipalSet
{
    private readonly HashSet<string> _accountNumbers = [];
    private readonly HashSet<string> _canonicalIds = [];
    private readonly HashSet<string> _identities = [];
    private readonly HashSet<string> _providers = [];
    private readonly HashSet<string> _services = [];
    private readonly bool _isEverybody;

    public PrincipalSet(IEnumerable<(string Type, string Value)> entries)
    {
        foreach (var (type, value) in entries)
        {
            if (type == "AWS" && value == "*")
            {
                _isEverybody = true;
            }
            else if (value.Length == 0 || Wildcard.IsIn(value) || !TryAdd(type, Arns.Normalize(value)))
            {
                throw new MalformedPolicyException("Invalid principal in policy", $"{type} {value}");
            }
        }
    }

    public bool IsEverybody => _isEverybody;

    /// <summary>Whether the set includes callers that no account of this store controls.</summary>
    public bool IsOpen => _isEverybody || _providers.Count > 0;

    /// <summary>Federated users are left out: no stored entity has their names.</summary>
    public IEnumerable<string> Names =>
        _accountNumbers.Concat(_identities.Where(arn => !arn.Contains(":federated-user/", StringComparison.Ordinal)));

    public IEnumerable<string> CanonicalIds => _canonicalIds;

    /// <summary>The account ids and numbers that no unique id of an entity stands for.</summary>
    public IEnumerable<string> Accounts =>
        _accountNumbers.Concat(_canonicalIds).Concat(_identities.Except(Names).Select(arn => arn.Split(':')[4]));

    /// <summary>The cost of one test: it hashes the caller's ARNs, and a denial looks up every identity.</summary>
    public int StepsFor(Principal who) => 200 + (4 * (who.Arn?.Length ?? 0)) + (4 * (who.IssuerArn?.Length ?? 0))
        + (100 * _identities.Count);

    /// <param name="ids">The unique ids of ARNs and the generations of accounts; null to compare names only.</param>
    public PrincipalMatch Match(Principal who, IReadOnlyDictionary<string, string>? ids) => who.Kind switch
    {
        PrincipalKind.LogDelivery when _services.Contains(who.Name) => PrincipalMatch.Direct,
        PrincipalKind.Anonymous or PrincipalKind.LogDelivery =>
            _isEverybody ? PrincipalMatch.Indirect : PrincipalMatch.None,
        PrincipalKind.WebIdentity => NamesProvider(who.Arn ?? "") ? PrincipalMatch.Direct : PrincipalMatch.None,
        _ when NamesCaller(who, ids) => PrincipalMatch.Direct,
        _ when _isEverybody || NamesIssuer(who, ids) => PrincipalMatch.Indirect,
        _ => NamesAccount(who, ids) ? PrincipalMatch.Account : PrincipalMatch.None,
    };

    /// <summary>A denial applies by name and follows a renamed user. "Everybody" includes web identities.</summary>
    public bool Covers(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        _isEverybody || Match(who, ids: null) != PrincipalMatch.None
        || (ids is not null && IsBoundTo(who.IssuerId ?? who.UniqueId, ids));

    /// <summary>
    /// Whether NotPrincipal exempts the caller. As at AWS, it must list the account, the role and the caller, and it
    /// never exempts a caller with a permissions boundary.
    /// </summary>
    public bool Exempts(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        _isEverybody
        || (who.Kind == PrincipalKind.LogDelivery && _services.Contains(who.Name))
        || (NamesAccount(who, ids) && who.Boundary is null
            && (who.Kind == PrincipalKind.Account || NamesCaller(who, ids))
            && (who.Kind != PrincipalKind.RoleSession || NamesIssuer(who, ids)));

    public long Measure() => 512 + HeapSize.Of<string>(
        [.. _accountNumbers, .. _canonicalIds, .. _identities, .. _providers, .. _services],
        name => 40 + HeapSize.Of(name));

    private bool IsBoundTo(string? uniqueId, IReadOnlyDictionary<string, string> ids)
    {
        foreach (var arn in _identities)
        {
            if (ids.TryGetValue(arn, out var bound) && bound == uniqueId)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>AWS names its built-in providers without an ARN. The role's account registers them.</summary>
    private bool NamesProvider(string arn) =>
        _providers.Contains(arn)
        || (arn.Split('/', 2) is [_, ("accounts.google.com" or "cognito-identity.amazonaws.com") and var name]
            && _providers.Contains(name));

    private bool NamesAccount(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        (who.AccountNumber is { } number && _accountNumbers.Contains(number) && IsGenerationOf(who, number, ids))
        || (_canonicalIds.Contains(who.Account) && IsGenerationOf(who, who.Account, ids));

    private static bool IsGenerationOf(Principal who, string account, IReadOnlyDictionary<string, string>? ids) =>
        ids is null || (ids.TryGetValue(account, out var bound)
            ? int.TryParse(bound, CultureInfo.InvariantCulture, out var value) && value == who.AccountGeneration
            : who.AccountGeneration == 0);

    private bool NamesCaller(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        who.Kind != PrincipalKind.Account && Lists(who.Arn, who.UniqueId, ids)
        && (who.Kind != PrincipalKind.FederatedUser || IsGenerationOf(who, who.AccountNumber ?? "", ids));

    private bool NamesIssuer(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        Lists(who.IssuerArn, who.IssuerId ?? who.UniqueId, ids);

    private bool Lists(string? arn, ReadOnlySpan<char> uniqueId, IReadOnlyDictionary<string, string>? ids) =>
        arn is not null && _identities.Contains(arn)
        && (ids is null || !ids.TryGetValue(arn, out var bound)
            || WithoutSession(uniqueId).SequenceEqual(WithoutSession(bound)));

    private static ReadOnlySpan<char> WithoutSession(ReadOnlySpan<char> id) =>
        id.IndexOf(':') is >= 0 and var colon ? id[..colon] : id;

    private bool TryAdd(string type, string value)
    {
        var (set, entry) = (type, value.Split(':', ArnPattern.FieldCount)) switch
        {
            ("CanonicalUser", _) => (_canonicalIds, value),
            ("Federated", _) => (_providers, value),
            ("Service", _) => (_services, value),
            ("AWS", _) when Arns.IsAccountNumber(value) => (_accountNumbers, value),
            ("AWS", ["arn", "aws", var service, "", var account, var name]) when Arns.IsAccountNumber(account) =>
                (service, name.Split('/')) switch
                {
                    ("iam", ["root"]) => (_accountNumbers, account),
                    ("iam", ["user" or "role", .., not ""]) => (_identities, value),
                    ("sts", ["assumed-role", not "", not ""] or ["federated-user", not ""]) => (_identities, value),
                    _ => default,
                },
            _ => default,
        };
        set?.Add(entry);
        return set is not null;
    }
}
