namespace Ambry.Access.Policies;

/// <summary>The keys that a bucket policy lets strangers read, as far as its text shows. Immutable.</summary>
public sealed class PublicReads
{
    private readonly string _arn;
    private readonly List<UndoGrants.Rule> _allows;
    private readonly List<UndoGrants.Rule> _denies;

    /// <param name="policy">Null if strangers can read nothing.</param>
    public PublicReads(Policy? policy, string bucket)
    {
        _arn = Arns.S3Prefix + bucket;
        (_allows, _denies) = (OfStrangers("Allow"), OfStrangers("Deny"));
        Possible = [.. _allows.Select(rule => UndoGrants.PrefixOf(rule, _arn)).Distinct()];
        Certain =
        [
            .. from rule in _allows
               let prefix = UndoGrants.PrefixOf(rule, _arn)
               where rule.Action == "s3:GetObject" && string.IsNullOrWhiteSpace(rule.Limits)
                   && rule.Resource == $"{_arn}/{prefix}*"
               select prefix,
        ];

        // The bucket's own ARN covers no object.
        List<UndoGrants.Rule> OfStrangers(string effect) =>
        [
            .. UndoGrants.ReadAll(policy, effect, ["s3:GetObject", "s3:GetObjectVersion"])
                .Where(rule => rule.Principals.Contains("*") && rule.Resource != _arn),
        ];
    }

    /// <summary>No key outside these prefixes is open.</summary>
    public IReadOnlyList<string> Possible { get; }

    /// <summary>The prefixes whose keys are all open without a condition, unless a Deny closes them.</summary>
    public IReadOnlyList<string> Certain { get; }

    /// <summary>Whether an Allow may open keys that an earlier policy of the bucket kept private.</summary>
    public bool AllowsMoreThan(PublicReads earlier) => UndoGrants.Except(_allows, earlier._allows, _arn).Any();

    public bool DeniesLessThan(PublicReads earlier) => UndoGrants.Except(earlier._denies, _denies, _arn).Any();
}
