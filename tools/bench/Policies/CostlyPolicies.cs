using Ambry.Access;
using Ambry.Access.Policies;

namespace Ambry.Bench.Policies;

/// <summary>A kind of costly policy. Single quotes stand for double quotes.</summary>
/// <param name="Statements">Its # receives as many items as fit. Each Deny gets a principal in a bucket policy.</param>
/// <param name="Item">Its # receives its number.</param>
internal sealed record PolicyShape(string Name, string Statements, string Item);

/// <summary>Fills every policy that can apply to one user with the elements that cost most for each step.</summary>
internal static class CostlyPolicies
{
    /// <summary>20 of the user and of each of its 10 groups, and as much again as all inline policies hold.</summary>
    private const int ManagedCount = 229;
    private const int ManagedSizeMax = 6144;
    private const int BucketSizeMax = 20 * 1024;

    /// <summary>Nearly all that the headers of a request can hold.</summary>
    private const int HeaderLength = 16_000;

    private const string Deny = "{'Effect':'Deny','Action':'*',";
    private const string OfResources = Deny + "'Resource':[#]}";
    private const string Bucket = "arn:aws:s3:::b/";

    public static readonly PolicyShape[] Shapes =
    [
        new("rare character in a header", When("StringLike", "aws:Referer"), "'*?b*'"),
        new("near misses in a header", When("StringLike", "aws:Referer"), "'*aba*'"),
        new("long near misses in a header", When("StringLike", "aws:Referer"), $"'*{Repeat("a?", 500)}ba*'"),
        new("shortest values", When("StringEquals", "aws:Referer"), "'b'"),
        new("case of non-ASCII text", When("StringEqualsIgnoreCase", "aws:UserAgent"), "'b'"),
        new("dates", When("DateEquals", "aws:CurrentTime"), "1"),
        new("long numbers", When("NumericEquals", "t:digits"), "1"),
        new("addresses", When("IpAddress", "aws:SourceIp"), "'::1'"),
        new("100 grantees", When("StringEquals", "s3:x-amz-grant-read"), "'a,b'"),
        new("long variables", When("StringLike", "aws:Referer"), "'*${aws:Referer}b*'"),
        new("stars behind a variable", When("StringLike", "aws:Referer"), $"'${{aws:username}}{Repeat("*?", 500)}b'"),
        new("tags", When("StringLike", "aws:Referer"), $"'${{aws:PrincipalTag/{Repeat("é", 126)}xx}}'"),
        new("conditions", Deny + "'Resource':'*','Condition':{'StringNotEquals':{#}}}", "'s3:#':1"),
        new("near misses in keys", OfResources, $"'{Bucket}*a?ba*'"),
        new("ends of keys", OfResources, $"'{Bucket}*b'"),
        new("long prefixes of keys", OfResources, $"'{Bucket}{Repeat("a", 1020)}0#x'"),
        new("variables in resources", OfResources, $"'{Bucket}${{aws:username}}*b'"),
        new("other services", OfResources, "'arn:#:*'"),
        new("fields of ARNs", OfResources, "'arn:*:*:*:*:x'"),
        new("statements", "#", Deny + "'Resource':'*'}"),
    ];

    public static (Principal Who, Facts Facts) Build(PolicyShape shape)
    {
        // Each policy is compiled separately, so that they take as much memory as different ones.
        string managed = Fill(shape, ManagedSizeMax, Deny);
        NamedPolicy Attach() => new("costly", Compile(managed, PolicyKind.Identity));
        var who = new Principal(PrincipalKind.User, "owner", "a")
        {
            Arn = "arn:aws:iam::000000000000:user/a",
            Policies = [.. Enumerable.Range(0, ManagedCount).Select(_ => Attach())],
            Boundary = Attach(),
            Tags = Enumerable.Range(10, 50).ToDictionary(number => $"{Repeat("É", 126)}{number}", _ => "a"),
        };
        string ofBucket = Fill(shape, BucketSizeMax, Deny + "'Principal':'*',");
        return (who, new Facts(who.Account) { Policy = Compile(ofBucket, PolicyKind.Resource), Context = new Keys() });
    }

    private static string When(string test, string key) =>
        $"{Deny}'Resource':'*','Condition':{{'{test}':{{'{key}':[#]}}}}}}";

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Fill(PolicyShape shape, int sizeMax, string deny)
    {
        string frame = $"{{'Version':'2012-10-17','Statement':[{shape.Statements.Replace(Deny, deny)}]}}";
        int room = sizeMax - frame.Length + 2;
        var items = Enumerable.Range(0, sizeMax)
            .Select(number => shape.Item.Replace(Deny, deny).Replace("#", $"{number}"))
            .TakeWhile(item => (room -= item.Length + 1) >= 0);
        return frame.Replace("#", string.Join(',', items)).Replace('\'', '"');
    }

    private static Policy Compile(string text, PolicyKind kind) =>
        Policy.TryParse(text, kind, out var policy, out string? error) ? policy : throw new FormatException(error);

    /// <summary>Each header has the greatest length, although a request has room for only one such.</summary>
    private sealed class Keys : IRequestContext
    {
        private readonly Dictionary<string, ConditionValue> _values = new()
        {
            ["aws:referer"] = Repeat("a", HeaderLength),
            ["aws:useragent"] = Repeat("é", HeaderLength / 2),
            ["aws:currenttime"] = "2026-01-01T00:00:00Z",
            ["aws:sourceip"] = "2001:db8:1234:5678:9abc:def0:1234:5678",
            ["t:digits"] = "0." + Repeat("3", HeaderLength),
            ["s3:x-amz-grant-read"] = ConditionValue.Of(
                new AttributeValue([.. Enumerable.Range(0, 100).Select(number => new[] { $"id={number * 7 % 100}" })])),
        };

        public ConditionValue Find(ConditionKey key) => _values.GetValueOrDefault(key.Name);
    }
}
