using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Sts;

/// <summary>The session policies and tags that a caller asks for, checked against AWS's limits. Immutable.</summary>
internal sealed class SessionRequest
{
    public const int SecondsMin = 900;

    private const int PolicyLengthMax = 2048;
    private const int PolicyArnsMax = 10;

    private readonly string? _policy;
    private readonly string[] _policyArns;
    private readonly Dictionary<string, string> _tags;
    private readonly IReadOnlyList<string> _transitiveKeys;

    /// <param name="tagSource">The request's parameters, or the claim of a web identity.</param>
    /// <param name="isMinio">Whether the policy is read as MinIO reads it.</param>
    /// <exception cref="QueryException">A parameter is invalid.</exception>
    public SessionRequest(QueryParameters parameters, QueryParameters tagSource, bool isMinio = false)
    {
        _policy = parameters.Optional("Policy", 1, PolicyLengthMax) is { } text
            ? (isMinio ? PolicyDocument.ParseMinio(text) : PolicyDocument.Parse(text, PolicyKind.Session)).Text
            : null;
        _policyArns = [.. parameters.Members("PolicyArns", PolicyArnsMax).Select(member => ReadArn(member, "arn"))];
        _tags = tagSource.Tags(QueryErrors.InvalidParameterValue);
        _transitiveKeys = tagSource.TagKeys("TransitiveTagKeys");
        if (_transitiveKeys.FirstOrDefault(key => !_tags.ContainsKey(key)) is { } unknown)
        {
            throw new QueryException(
                QueryErrors.InvalidParameterValue, $"The transitive tag key {unknown} is not among the tags.");
        }
    }

    public bool HasTags => _tags.Count > 0;

    public ConditionValues Keys => QueryKeys.OfRequestTags(_tags).With("sts:TransitiveTagKeys", [.. _transitiveKeys]);

    public static string ReadArn(QueryParameters parameters, string name) => parameters.Required(name, 20, 2048);

    /// <summary>Refuses an MFA code, which the caller would otherwise believe was checked.</summary>
    public static void RefuseMfa(QueryParameters parameters)
    {
        string? device = parameters.Optional("SerialNumber", 9, 256, QueryPatterns.SerialNumber);
        if ((parameters.Optional("TokenCode", 6, 6, QueryPatterns.Digits) ?? device) is not null)
        {
            throw new QueryException(
                QueryErrors.AccessDenied, "MultiFactorAuthentication failed: this store has no MFA devices.");
        }
    }

    /// <summary>Starts a session with the requested policies and tags. Call it after the authorization.</summary>
    /// <param name="earlier">The caller's session, whose transitive tags pass on; null if there is none.</param>
    public Session Start(SessionKind kind, IamAccount account, DateTimeOffset now, int seconds, Session? earlier = null)
    {
        var tags = new Dictionary<string, string>(_tags, StringComparer.OrdinalIgnoreCase);
        IReadOnlyList<string> inherited = earlier?.TransitiveTagKeys ?? [];
        foreach ((string key, string value) in earlier?.Tags ?? new Dictionary<string, string>())
        {
            if (inherited.Contains(key, StringComparer.OrdinalIgnoreCase) && !tags.TryAdd(key, value))
            {
                throw new QueryException(
                    QueryErrors.InvalidParameterValue, $"The tag {key} is transitive and cannot be set again.");
            }
        }

        string[] transitive = [.. inherited, .. _transitiveKeys];
        return Session.Start(kind, account.Owner.Id, now, seconds) with
        {
            Policy = _policy,
            PolicyIds = _policyArns.Length == 0 ? null : [.. _policyArns.Select(arn => IdOf(account, arn))],
            Tags = tags.Count == 0 ? null : tags,
            TransitiveTagKeys = transitive.Length == 0 ? null : transitive,
        };
    }

    private static string IdOf(IamAccount account, string arn) =>
        account.FindByArn<ManagedPolicy>(arn)?.Id ?? throw new QueryException(
            QueryErrors.MalformedPolicyDocument, $"Policy {arn} does not exist in the account of the session.");
}
