namespace Ambry.Identity.Query;

/// <summary>The actions of IAM and STS by name. Filled before the first request and only read afterwards.</summary>
internal sealed class QueryActions
{
    private readonly Dictionary<string, QueryAction> _actions = new(StringComparer.Ordinal);

    public IEnumerable<QueryAction> All => _actions.Values;

    /// <param name="handle">Returns null for an action without a result.</param>
    /// <param name="isSigned">False for an action that carries its own proof of identity.</param>
    public void Add(
        QueryService service, string name, Func<QueryCall, ValueTask<QueryResult?>> handle, bool isSigned = true) =>
        _actions.Add(name, new QueryAction(service, name, handle, isSigned));

    public QueryAction? Find(string name) => _actions.GetValueOrDefault(name);
}

internal sealed record QueryAction(
    QueryService Service, string Name, Func<QueryCall, ValueTask<QueryResult?>> Handle, bool IsSigned)
{
    private static readonly string[] ReadingVerbs = ["Get", "List", "Simulate"];

    /// <summary>Whether a successful call changes stored identities or policies.</summary>
    public bool ChangesAccess =>
        Service == QueryService.Iam && !ReadingVerbs.Any(verb => Name.StartsWith(verb, StringComparison.Ordinal));
}
