using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Testing;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Access;

public sealed class PolicyPropertyTests
{
    private const string Order = "Equals NotEquals LessThan LessThanEquals GreaterThan GreaterThanEquals";

    private static readonly Principal One = new(PrincipalKind.Account, "one", "one") { AccountNumber = "111111111111" };

    private static readonly (string Key, string Prefix, string Tests, string Wanted, string Actual)[] Types =
    [
        (
            "t:text", "String", "Equals NotEquals EqualsIgnoreCase NotEqualsIgnoreCase Like NotLike",
            "a A a* ?b * ${aws:username}", "a A ab a*"),
        ("t:number", "Numeric", Order, "1 2 2.5", "1 2 3"),
        ("t:date", "Date", Order, "2025-01-01 2026-01-01", "2025-01-01 2025-06-01 2027-01-01"),
        ("t:bool", "", "Bool Null", "true false", "true false"),
        ("t:binary", "", "BinaryEquals", "YQ== Yg==", "YQ== Yw=="),
        ("t:ip", "", "IpAddress NotIpAddress", "10.0.0.0/8 10.1.0.0/17 ::/64", "10.1.1.1 10.1.128.1 ::1"),
        ("t:arn", "Arn", "Equals NotEquals Like NotLike", "arn:*:s::*:a arn:p:s:::*", "arn:p:s:::a arn:p:s::1:x:a"),
    ];

    private readonly Random _random = new(TestSeed.Value);

    [Fact]
    public void The_engine_agrees_with_a_slow_interpreter()
    {
        var outcomes = new HashSet<(AccessReason, Denial)>();
        for (var round = 0; round < 1500; round++)
        {
            var (who, policy) = (NextCaller(), NextPolicy(PolicyKind.Resource).Policy);
            for (var request = 0; request < 8; request++)
            {
                var keys = Types.ToDictionary(type => type.Key, type => Some(0, 2, () => Pick(type.Actual)));
                var context = keys.Aggregate(ConditionValues.Empty, (all, key) => all.With(key.Key, key.Value));
                var (owner, key) = (Pick("one one two"), Pick("a ab a* a/b b"));
                var action = Pick("s3:GetObject s3:PutObject s3:GetObjectAcl other:GetThing");
                var ask = new Ask(action, new Resource("b", Encoding.UTF8.GetBytes(key)));
                var facts = new Facts(owner) { Policy = policy, Context = context };

                var decision = AccessRules.Decide(who, ask, facts, AccessState.Empty);

                var expected = new SlowPolicies(who, action, $"arn:aws:s3:::b/{key}", keys).Allows(owner, policy.Text);
                (decision.Grant is not null).ShouldBe(expected, $"seed {TestSeed.Value}, round {round}.{request}");
                outcomes.Add((decision.Reason, decision.Denial));
            }
        }

        outcomes.Count.ShouldBe(11, "three ways to allow, and two ways to deny for each of four kinds of policy");
    }

    [Fact]
    public void A_batch_changes_no_decision()
    {
        for (var round = 0; round < 1000; round++)
        {
            var (who, policy) = (NextCaller(), NextPolicy(PolicyKind.Resource).Policy);
            var context = Types.Aggregate(
                ConditionValues.Empty, (all, type) => all.With(type.Key, Some(0, 2, () => Pick(type.Actual))));
            var facts = new Facts(Pick("one one two")) { Policy = policy, Context = context };
            var resources = Array.ConvertAll(
                Some(1, 4, () => Pick("0 a ab a* a/b b")), key => new Resource("b", Encoding.UTF8.GetBytes(key)));
            var batch = new ResourceBatch(resources);
            foreach (var resource in resources.Concat(resources))
            {
                var ask = new Ask(Pick("s3:GetObject s3:PutObject other:GetThing"), resource);

                var batched = AccessRules.Decide(who, ask, facts with { Batch = batch }, AccessState.Empty);

                var alone = AccessRules.Decide(who, ask, facts, AccessState.Empty);
                (batched.Reason, batched.Denial)
                    .ShouldBe((alone.Reason, alone.Denial), $"seed {TestSeed.Value}, round {round}");
            }
        }
    }

    [Fact]
    public void Wildcards_agree_with_dynamic_programming()
    {
        var matched = 0;
        for (var round = 0; round < 2000; round++)
        {
            // Long texts with few stars have long segments and many near misses.
            var length = round % 2 == 0 ? 8 : 200;
            var text = string.Concat(Some(0, length, () => Pick("a a a b š")));
            var pattern = Pick("* * ") + string.Concat(text.Select(character => _random.Next(length) switch
            {
                0 => "*",
                1 => Pick("a b * "),
                2 or 3 => "?",
                _ => $"{character}",
            })) + Pick("* * ");
            text = Pick("aab  ") + text + Pick("ba  ");
            var expected = SlowPolicies.Like(pattern, text);
            new Wildcard(pattern).Matches(text).ShouldBe(expected, $"seed {TestSeed.Value}: {pattern} on {text}");
            matched += expected ? 1 : 0;
        }

        matched.ShouldBeInRange(400, 1600);
    }

    [Fact]
    public void A_damaged_document_compiles_or_gets_a_printable_message()
    {
        for (var round = 0; round < 1000; round++)
        {
            var text = NextPolicy(PolicyKind.Resource).Policy.Text;
            var at = _random.Next(text.Length - 3);
            text = text.Remove(at, _random.Next(4)).Insert(at, Pick("\" : ${ } * \\u0000 \ud800 [ null / "));
            (Policy.TryParse(text, PolicyKind.Resource, out _, out var error) || !error.Any(char.IsControl))
                .ShouldBeTrue($"seed {TestSeed.Value}, round {round}");
        }
    }

    private Principal NextCaller() => _random.Next(6) switch
    {
        0 => Principal.Anonymous,
        1 => One,
        var kind => (kind < 4 ? User(One, "a") with { Name = Pick("a a*") } : Session(One)) with
        {
            Policies = [NextPolicy(PolicyKind.Identity)],
            Boundary = _random.Next(3) == 0 ? NextPolicy(PolicyKind.Identity) : null,
            SessionPolicies = kind == 5 ? [NextPolicy(PolicyKind.Session)] : null,
        },
    };

    private NamedPolicy NextPolicy(PolicyKind kind) => new("random", Compile(kind, Some(1, 4, () =>
    {
        var effect = Pick("Allow Allow Allow Deny");
        var names = $"* {One.AccountNumber} {User(One, "a").Arn} {Session(One).Arn} {Session(One).IssuerArn}";
        var principal = $"'{(effect == "Deny" ? Pick("Not ") : "")}Principal':{{'AWS':{List(names)}}},";
        var resources = "* B/* B/a B/a? B/*b B/${aws:username} B/${aws:username}/*".Replace("B", "arn:aws:s3:::b");
        var conditions = Some(0, 2, NextCondition).DistinctBy(text => text.Split('{')[0]);
        return $"{{'Effect':'{effect}',{(kind == PolicyKind.Resource ? principal : "")}"
            + $"'{Pick("Not   ")}Action':{List("* s3:* S3:get* s3:???Object s3:PutObject other:*")},"
            + $"'{Pick("Not   ")}Resource':{List(resources)},'Condition':{{{string.Join(',', conditions)}}}}}";
    })));

    private string NextCondition()
    {
        var type = Types[_random.Next(Types.Length)];
        var test = type.Prefix + Pick(type.Tests);
        test = test == "Null" ? test : Pick("ForAllValues: ForAnyValue:  ") + test + Pick("IfExists  ");
        return $"'{test}':{{'{type.Key.ToUpperInvariant()}':{List(type.Wanted)}}}";
    }

    private string List(string choices) => _random.Next(3) == 0
        ? $"'{Pick(choices)}'"
        : $"['{string.Join("','", Some(1, 3, () => Pick(choices)))}']";

    /// <param name="choices">Separated by single spaces; extra spaces add empty choices.</param>
    private string Pick(string choices) => _random.GetItems(choices.Split(' '), 1)[0];

    private string[] Some(int least, int most, Func<string> next) =>
        [.. Enumerable.Range(0, _random.Next(least, most + 1)).Select(_ => next())];
}
