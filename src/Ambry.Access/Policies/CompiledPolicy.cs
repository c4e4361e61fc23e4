namespace Ambry.Access.Policies;

/// <summary>The statements of a policy, in the form that requests are matched against. Immutable.</summary>
internal sealed class CompiledPolicy
{
    private const int PolicySteps = 30;
    private const int PrefixSteps = 5;

    public CompiledPolicy(Statement[] statements)
    {
        Statements = statements;
        ResourcePrefixes = Array.ConvertAll(statements, statement => statement.FindResourcePrefix());
        ScanSteps = PolicySteps
            + ResourcePrefixes.Sum(prefix => PrefixSteps + (prefix.Length / MatchBudget.CharactersPerStep));
    }

    public Statement[] Statements { get; }

    /// <summary>By statement. Most statements are about other resources, and these rule them out unread.</summary>
    public string[] ResourcePrefixes { get; }

    public int ScanSteps { get; }

    /// <summary>The bytes on the heap. Statements that MinIO's grammar splits share their conditions.</summary>
    public long Measure() => 256 + HeapSize.Of(ResourcePrefixes, HeapSize.Of)
        + HeapSize.Of(Statements, statement => statement.Measure())
        + HeapSize.Of(Statements.SelectMany(statement => statement.Conditions).Distinct(), one => one.Measure());
}
