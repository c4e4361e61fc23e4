namespace Ambry.Access.Policies;

/// <summary>One access request in the form that statements are matched against.</summary>
internal readonly ref struct Evaluation
{
    private const int LookUpSteps = 400;
    private const int StepsPerCharacter = 4;

    /// <summary>The name of a tag is compared with up to 50 others, ignoring case.</summary>
    private const int StepsPerTagCharacter = 50 * 6;

    private readonly IRequestContext? _context;

    public Evaluation(Principal who, string action, ReadOnlySpan<char> arn, IRequestContext? context)
    {
        _context = context;
        Who = who;
        Arn = arn;
        S3Action = S3Actions.Find(action);
        Action = S3Action?.Name ?? action.ToLowerInvariant();
    }

    public Principal Who { get; }

    /// <summary>In lower case.</summary>
    public string Action { get; }

    /// <summary>Null for the actions of other services.</summary>
    public S3Action? S3Action { get; }

    public ReadOnlySpan<char> Arn { get; }

    public KeyScope Keys { get; init; }

    /// <summary>Receives the result of every statement, if the decision is being explained.</summary>
    public List<StatementResult>? Trace { get; init; }

    /// <summary>Whether the trace receives only the statements that apply, without details.</summary>
    public bool IsTraceBrief { get; init; }

    /// <summary>Whether the caller's claims come from a provider that the resource's owner has not chosen.</summary>
    public bool HasForeignClaims { get; init; }

    /// <summary>Whether the keys that name no provider, "jwt:…", are absent.</summary>
    public bool HidesClaims { get; init; }

    /// <summary>Takes the place of the peer's address; see <see cref="Forwarding"/>.</summary>
    public string? ForwardedAddress { get; init; }

    /// <summary>See <see cref="Forwarding.BindsAllPolicies"/>.</summary>
    public bool BindsAllPolicies { get; init; }

    public required MatchBudget Budget { get; init; }

    /// <summary>Whether the policy sees only the peer. A session's policy follows those of its user.</summary>
    public bool MustHideForwarded(Policy policy) =>
        ForwardedAddress is not null && !BindsAllPolicies && !policy.ChecksForwarded
        && !(policy.Kind == PolicyKind.Session && Who.Policies.Any(named => named.Policy.ChecksForwarded));

    public ConditionValue Find(ConditionKey key) =>
        Budget.TrySpend(LookUpSteps + (StepsPerCharacter * key.Name.Length) + (StepsPerTagCharacter * key.Tag.Length))
            ? LookUp(key)
            : default;

    /// <summary>Neither a request nor a token's claim can override the keys that describe the principal.</summary>
    private ConditionValue LookUp(ConditionKey key) => key.Name switch
    {
        "aws:username" => Who.Kind == PrincipalKind.User ? Who.External?.UserName ?? Who.Name : null,
        "aws:sourceip" when ForwardedAddress is not null => ForwardedAddress,
        "aws:userid" => Who.UniqueId,
        "aws:principalarn" => Who.Kind == PrincipalKind.RoleSession ? Who.IssuerArn : Who.Arn,
        "aws:principalaccount" => Who.AccountNumber,
        "aws:principaltype" => Who.Kind == PrincipalKind.RoleSession ? "AssumedRole" : Who.Kind.ToString(),
        "aws:principaltag/" => key.FindTag(Who.Tags),
        "aws:tokenissuetime" => Who.IssuedAt,
        "aws:principalisawsservice" when Who.Kind == PrincipalKind.LogDelivery => "true",
        "aws:principalisawsservice" or "aws:viaawsservice" => Who.Kind == PrincipalKind.Anonymous ? null : "false",

        _ when HidesClaims && key.Name.StartsWith("jwt:", StringComparison.Ordinal) => default(ConditionValue),

        // A client must not satisfy a condition with a header or parameter that its operation ignores.
        _ when S3Action is not null && key.Actions?.Contains(S3Action) == false => default(ConditionValue),
        _ => _context?.Find(key) is ({ Count: > 0 } or { IsCheckedElsewhere: true } or { Attribute: not null })
            and { } value
            ? value
            : Who.Keys.Find(key),
    };
}
