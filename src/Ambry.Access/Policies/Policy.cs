using System.Diagnostics.CodeAnalysis;

namespace Ambry.Access.Policies;

/// <summary>A validated IAM policy, whose statements live in the <see cref="PolicyCache"/>. Immutable.</summary>
public sealed class Policy
{
    /// <summary>IAM's limit for a document with its white space. Each kind has a smaller quota besides.</summary>
    public const int TextLengthMax = 128 * 1024;

    private const int TraceSteps = 200;

    public static readonly Policy AllowAll = OfEverything("Allow");

    /// <summary>Takes the place of a stored document that does not compile, of any kind.</summary>
    public static readonly Policy DenyAll = OfEverything("Deny");

    private readonly PolicyCache.Entry? _cached;
    private readonly CompiledPolicy? _own;
    private readonly IReadOnlyDictionary<string, string>? _ids;

    /// <summary>A policy that holds its statements itself, and so must not outlive a request.</summary>
    internal Policy(
        string text,
        PolicyKind kind,
        Statement[] statements,
        bool readsObjectTags,
        IReadOnlyDictionary<string, string>? ids = null)
    {
        (Text, Kind, ReadsObjectTags) = (text, kind, readsObjectTags);
        (_own, _ids) = (new CompiledPolicy(statements), ids);
        IsPublic = statements.Any(PublicStatements.IsPublic);
    }

    private Policy(Policy source, PolicyCache.Entry? cached, IReadOnlyDictionary<string, string>? ids)
    {
        (Text, Kind, ReadsObjectTags) = (source.Text, source.Kind, source.ReadsObjectTags);
        (IsPublic, IsMinio) = (source.IsPublic, source.IsMinio);
        (ReadsAddress, ChecksForwarded) = (source.ReadsAddress, source.ChecksForwarded);
        (_cached, _own, _ids) = (cached, cached is null ? source._own : null, ids);
    }

    /// <summary>The document as it was given, without a byte order mark.</summary>
    public string Text { get; }

    public PolicyKind Kind { get; }

    /// <summary>Whether the text was read with MinIO's grammar and its wider meaning.</summary>
    public bool IsMinio { get; internal init; }

    /// <summary>Whether the policy is public in the sense of the public access block.</summary>
    public bool IsPublic { get; }

    /// <summary>Whether a decision may depend on s3:ExistingObjectTag.</summary>
    public bool ReadsObjectTags { get; }

    /// <summary>The account numbers and the ARNs of the users, roles and sessions that the statements name.</summary>
    public IReadOnlyList<string> NamedPrincipals =>
        [.. Statements.SelectMany(statement => statement.Principals?.Names ?? []).Distinct()];

    /// <summary>The ids that the statements name as CanonicalUser.</summary>
    public IReadOnlyList<string> NamedOwners =>
        [.. Statements.SelectMany(statement => statement.Principals?.CanonicalIds ?? []).Distinct()];

    /// <summary>The policy without the denials that test a client's connection, which a worker does not have.</summary>
    public Policy ForWorkers => field ??= Cached(PolicyCache.Shared, () => new(
        Text,
        Kind,
        Array.FindAll(Statements, one => !one.IsDeny || !one.Conditions.Any(test => test.Key.IsOfConnection)),
        ReadsObjectTags,
        _ids));

    /// <summary>Whether a decision may depend on aws:SourceIp.</summary>
    internal bool ReadsAddress { get; private init; }

    /// <summary>Whether it was written for MinIO, which takes aws:SourceIp from any peer's headers.</summary>
    internal bool ChecksForwarded
    {
        get => field || IsMinio;
        private init;
    }

    internal bool IsEmpty => Statements.Length == 0;

    private Statement[] Statements => Read(budget: null).Statements;

    /// <param name="error">A sentence for the client that names the first fault.</param>
    public static bool TryParse(
        string json, PolicyKind kind, [NotNullWhen(true)] out Policy? policy, [NotNullWhen(false)] out string? error) =>
        TryRead(() => PolicyReader.Read(json, kind, bucket: null), out policy, out error);

    /// <summary>Compiles an identity policy as MinIO reads it.</summary>
    public static bool TryParseMinio(
        string json, [NotNullWhen(true)] out Policy? policy, [NotNullWhen(false)] out string? error) =>
        TryRead(() => MinioPolicyReader.Read(json), out policy, out error);

    /// <summary>Compiles a new bucket policy, and also rejects statements that cannot apply to the bucket.</summary>
    public static bool TryParseForBucket(
        string json, string bucket, [NotNullWhen(true)] out Policy? policy, [NotNullWhen(false)] out string? error) =>
        TryRead(() => PolicyReader.Read(json, PolicyKind.Resource, bucket), out policy, out error);

    /// <summary>The size that counts against IAM's quotas: the characters other than white space.</summary>
    public static int SizeOf(string json) => json.Count(character => character is not (' ' or '\t' or '\r' or '\n'));

    /// <summary>Whether a document mentions aws:SourceIp, without compiling it.</summary>
    public static bool NamesAddress(string json) => json.Contains("aws:SourceIp", StringComparison.OrdinalIgnoreCase);

    /// <summary>The same policy, which also sees the addresses of a <see cref="Forwarding"/>.</summary>
    public Policy CheckingForwarded() => ReadsAddress ? new(this, _cached, _ids) { ChecksForwarded = true } : this;

    /// <summary>Ties ARNs to unique ids, so that a new user or role with an old name inherits no grant.</summary>
    public Policy Bind(IReadOnlyDictionary<string, string> uniqueIdByArn) => new(this, _cached, uniqueIdByArn);

    /// <summary>
    /// The entries for <see cref="Bind"/> that tie account ids and numbers to the present accounts. An account of
    /// generation 0 needs none.
    /// </summary>
    public Dictionary<string, string> FindGenerations(IPrincipalDirectory directory) => Statements
        .SelectMany(statement => statement.Principals?.Accounts ?? []).Distinct()
        .Select(name => (Name: name, Generation: directory.FindPrincipal(name)?.AccountGeneration ?? 0))
        .Where(account => account.Generation > 0)
        .ToDictionary(account => account.Name, account => FormattableString.Invariant($"{account.Generation}"));

    internal string? FindBoundId(string name) => _ids?.GetValueOrDefault(name);

    /// <summary>The policy without the Allows that cover admin operations only by "*" or NotAction.</summary>
    internal Policy ForOperatorActions() =>
        With(Array.FindAll(Statements, one => one.IsDeny || one.Actions.NamesOperatorAction));

    /// <summary>Whether the statement at a position of a bucket policy is an Allow that names the caller.</summary>
    internal bool GrantsByName(int position, Principal who) =>
        Statements.ElementAtOrDefault(position) is { IsDeny: false, IsNotPrincipal: false, Principals: { } named }
        && !named.IsOpen && named.Match(who, _ids) != PrincipalMatch.None;

    internal PolicyResult Evaluate(in Evaluation evaluation, string source, string name)
    {
        if (evaluation.MustHideForwarded(this))
        {
            return Evaluate(evaluation with { ForwardedAddress = null }, source, name);
        }

        var result = default(PolicyResult);
        var explains = evaluation.Trace is not null && !evaluation.IsTraceBrief;
        var compiled = evaluation.Budget.IsExceeded ? DenyAll._own! : Read(evaluation.Budget);
        evaluation.Budget.TrySpend(compiled.ScanSteps);
        for (var i = 0; i < compiled.Statements.Length && !evaluation.Budget.IsExceeded; i++)
        {
            var statement = compiled.Statements[i];
            var match = evaluation.Arn.StartsWith(compiled.ResourcePrefixes[i]) || evaluation.Keys != KeyScope.None
                ? statement.Match(evaluation, _ids)
                : PrincipalMatch.None;
            var applies = match != PrincipalMatch.None;
            if (applies)
            {
                result = result.Add(new PolicyResult(statement.IsDeny, statement.IsDeny ? PrincipalMatch.None : match));
            }

            if (explains || (applies && evaluation.Trace is not null && evaluation.Budget.TrySpend(TraceSteps)))
            {
                // An explanation must not change the decision, so it has a budget of its own.
                var detail = evaluation.Budget.IsExceeded ? "the budget for matching ends here"
                    : explains ? statement.Explain(evaluation with { Budget = new() }, _ids)
                    : "applies";
                evaluation.Trace!.Add(new(source, name, i + 1, statement.Sid, statement.IsDeny, applies, detail));
            }
        }

        return result;
    }

    /// <summary>The policy without the Allows that cover the writing of replicas only by a wildcard.</summary>
    internal Policy ForReplicas() =>
        With(Array.FindAll(Statements, one => one.IsDeny || one.Actions.NamesReplication));

    /// <summary>A policy that decides the same for this caller and action on the resources of the batch.</summary>
    internal Policy Narrow(in Evaluation evaluation, ResourceBatch batch)
    {
        if (evaluation.MustHideForwarded(this))
        {
            return Narrow(evaluation with { ForwardedAddress = null }, batch);
        }

        List<Statement> statements = [];
        var all = Read(evaluation.Budget).Statements;
        for (var i = 0; i < all.Length && !evaluation.Budget.IsExceeded; i++)
        {
            if (all[i].Narrow(evaluation, batch, _ids) is { } narrowed)
            {
                statements.Add(narrowed);
            }
        }

        return With([.. statements]);
    }

    /// <param name="read">Runs again after an eviction, and must give the same statements.</param>
    internal static Policy Cached(PolicyCache cache, Func<Policy> read)
    {
        var first = read();
        return new Policy(first, cache.Add(first.Text, first._own!, () => read().Statements), first._ids)
        {
            // The text shows a variable too, but not a key with JSON's escapes.
            ReadsAddress = NamesAddress(first.Text)
                || first.Statements.Any(one => one.Conditions.Any(test => test.Key.IsAddress)),
        };
    }

    internal CompiledPolicy Read(MatchBudget? budget) => _own ?? _cached!.Read(budget);

    private Policy With(Statement[] statements) =>
        new(Text, Kind, statements, ReadsObjectTags) { ReadsAddress = ReadsAddress, ChecksForwarded = ChecksForwarded };

    private static Policy OfEverything(string effect) => PolicyReader.Read(
        $$"""{"Version":"2012-10-17","Statement":[{"Effect":"{{effect}}","Action":"*","Resource":"*"}]}""",
        PolicyKind.Identity,
        bucket: null);

    private static bool TryRead(Func<Policy> read, out Policy? policy, out string? error)
    {
        try
        {
            (policy, error) = (Cached(PolicyCache.Shared, read), null);
        }
        catch (MalformedPolicyException fault)
        {
            (policy, error) = (null, fault.Message);
        }

        return policy is not null;
    }
}
