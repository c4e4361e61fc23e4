using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.S3.Operations;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Access;

public sealed class PolicyLanguageTests
{
    private const string Number = "111111111111";

    private static readonly Principal Account = new(PrincipalKind.Account, "one", "one") { AccountNumber = Number };

    [Theory]
    [InlineData("{'Version'", "[{'Version'", "must be valid JSON")]
    [InlineData("2012-10-17", "", "valid version")]
    [InlineData("'Version'", "'Versions'", "Unknown field: Versions")]
    [InlineData("'Allow'", "'allow'", "Invalid effect: allow")]
    [InlineData("'Allow'", "'\\u001b[31m\\n'", "Invalid effect: ?[31m?")]
    [InlineData("'Allow'", "'\\ud800'", "not valid Unicode")]
    [InlineData("'Allow'", "'Deny','\\u0045ffect':'Allow'", "duplicate key: Effect")]
    [InlineData("'Effect':'Allow',", "", "Missing required field Effect")]
    [InlineData("'Principal':{'AWS':'*'},", "", "Missing required field Principal")]
    [InlineData("'Principal'", "'NotPrincipal'", "only in a Deny")]
    [InlineData("'*'", "'arn:aws:iam::111111111111:user/*'", "Invalid principal")]
    [InlineData("'*'", "'arn:aws:iam::111111111111:group/g'", "Invalid principal")]
    [InlineData("'Action'", "'NotAction':'*','Action'", "both Action and NotAction")]
    [InlineData("['s3:GetObject']", "[]", "cannot be empty: Action")]
    [InlineData("['s3:GetObject']", "[1]", "must be a string: Action")]
    [InlineData("GetObject", "HeadObject", "invalid action: s3:HeadObject")]
    [InlineData("GetObject", "ListBucket", "does not apply to any resource")]
    [InlineData("arn:aws:s3:::b/*", "*", "invalid resource")]
    [InlineData("b/*", "bb/*", "invalid resource")]
    [InlineData("b/*", "b/${aws:username", "closing brace")]
    [InlineData("{}", "{'StringIs':{'aws:userid':'a'}}", "Invalid Condition type: StringIs")]
    [InlineData("{}", "{'NullIfExists':{'aws:userid':true}}", "Invalid Condition type")]
    [InlineData("{}", "{'IpAddress':{'aws:SourceIp':'10.1/8'}}", "Invalid value for IpAddress")]
    [InlineData("{}", "{'DateLessThan':{'aws:CurrentTime':'soon'}}", "Invalid value for DateLessThan")]
    [InlineData("{}", "{'Bool':{'aws:SecureTransprot':false}}", "invalid condition key")]
    [InlineData("{}", "{'StringLike':{'s3:prefix':'a'}}", "Conditions do not apply")]
    [InlineData("{}", "[[[[[[[[[[]]]]]]]]]]", "levels of nesting")]
    [InlineData("{}", "{},", "valid JSON: a comma before the closing bracket at line")]
    [InlineData("{}", "{} /* none */", "valid JSON: a comment at line")]
    [InlineData("'Allow'", "'Разрешить'", "Invalid effect: Разрешить")]
    public void A_fault_in_a_bucket_policy_is_named(string right, string wrong, string message)
    {
        var text = Document(Allow("GetObject", "b/*", "*")).Replace(right.Replace('\'', '"'), wrong.Replace('\'', '"'));
        Policy.TryParseForBucket(text, "b", out _, out var error).ShouldBeFalse();
        error.ShouldContain(message, Case.Sensitive);
    }

    [Theory]
    [InlineData(PolicyKind.Identity, "Has prohibited field Principal")]
    [InlineData(PolicyKind.Session, "Has prohibited field Principal")]
    [InlineData(PolicyKind.Trust, "Has prohibited field Resource")]
    public void Each_kind_has_its_own_elements(PolicyKind kind, string message)
    {
        Policy.TryParse(Document(Allow("*", "*", "*")), kind, out _, out var error).ShouldBeFalse();
        error.ShouldBe(message);
    }

    [Theory]
    [InlineData("DateLessThan", "'2026-01-02'", "2026-01-01T23:59:59Z", true)]
    [InlineData("DateEquals", "86400", "1970-01-02T01:00:00+01:00", true)]
    [InlineData("DateGreaterThan", "'2026-01-01T00:00:00.5Z'", "2026-01-01T00:00:00Z", false)]
    [InlineData("NumericGreaterThanEquals", "1.2", "1.20", true)]
    [InlineData("NumericLessThan", "10", "many", false)]
    [InlineData("Bool", "true", "True", true)]
    [InlineData("IpAddress", "'10.1.2.3/8'", "::ffff:10.9.9.9", true)]
    [InlineData("IpAddress", "'2001:db8::/32'", "2001:db8::1", true)]
    [InlineData("IpAddress", "'0.0.0.0/0'", "::1", false)]
    [InlineData("ArnLike", "'arn:aws:s3:*:*:b/*'", "arn:aws:s3:::other/x:b/y", false)]
    [InlineData("ArnEquals", "'arn:aws-cn:iam::*:user/a*'", "arn:aws:iam::1:user/ann", true)]
    [InlineData("StringEquals", "'${aws:PrincipalTag/team, \\u0027none\\u0027}'", "none", true)]
    [InlineData("StringLike", "'${$}${?}'", "$?", true)]
    [InlineData("StringLike", "'${*}'", "a", false)]
    [InlineData("Null", "false", "", true)]
    public void Operators_read_their_types(string test, string wanted, string actual, bool holds)
    {
        var who = User(Account, "ann", Allow("*", "*", when: $"'{test}':{{'Test:Key':{wanted}}}"));
        Reads(who, "x", ConditionValues.Empty.With("test:key", actual)).ShouldBe(holds);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("'IpAddress':{'aws:SourceIp':['10.0.0.0/8','fd00::/8']}", false)]
    [InlineData("'IpAddress':{'aws:SourceIp':['10.0.0.0/8','0.0.0.0/1']}", true)]
    [InlineData("'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}", true)]
    [InlineData("'StringEquals':{'aws:SourceVpc':'vpc-1'}", false)]
    [InlineData("'StringEqualsIfExists':{'aws:SourceVpc':'vpc-1'}", true)]
    [InlineData("'ForAllValues:StringEquals':{'aws:SourceVpc':'vpc-1'}", true)]
    [InlineData("'StringLike':{'aws:userid':'AROA:*'}", true)]
    [InlineData("'StringEquals':{'aws:userid':'anonymous'}", true)]
    [InlineData("'StringEquals':{'aws:Referer':'secret'}", true)]
    public void Only_a_fixed_origin_keeps_a_grant_to_everybody_from_being_public(string when, bool isPublic) =>
        Compile(PolicyKind.Resource, Allow("GetObject", "b/*", "*", when)).IsPublic.ShouldBe(isPublic);

    [Fact]
    public void Version_2008_has_no_variables()
    {
        var text = Document(Allow("*", "b/${aws:username}")).Replace("2012", "2008");
        Policy.TryParse(text, PolicyKind.Identity, out var policy, out _).ShouldBeTrue();
        var who = User(Account, "ann") with { Policies = [new("old", policy)] };
        (Reads(who, "ann"), Reads(who, "${aws:username}")).ShouldBe((false, true));
    }

    /// <summary>A backtracking matcher would not finish.</summary>
    [Theory]
    [InlineData("*a")]
    [InlineData("*?")]
    [InlineData("a?")]
    [InlineData("${test:key}")]
    public void Patterns_made_to_be_slow_are_decided(string piece)
    {
        var pattern = string.Concat(Enumerable.Repeat(piece, 1500));
        var who = User(Account, "ann", Allow("*", "*", when: $"'StringLike':{{'test:key':'*{pattern}b*'}}"));
        Reads(who, "x", ConditionValues.Empty.With("test:key", new string('a', 16_000))).ShouldBeFalse();
    }

    [Theory]
    [InlineData("arn:aws:iam::111111111111:user/ann", false, Denial.None)]
    [InlineData(Number, false, Denial.NotInIdentityPolicy)]
    [InlineData(Number, true, Denial.None)]
    [InlineData("222222222222", true, Denial.NotInTrustPolicy)]
    public void A_role_must_trust_its_caller(string trusted, bool isAdministrator, Denial denial)
    {
        var statement = $"{{'Effect':'Allow','Principal':{{'AWS':'{trusted}'}},'Action':'sts:AssumeRole'}}";
        var facts = new Facts("one") { Policy = Compile(PolicyKind.Trust, statement) };
        var ask = new Ask("sts:AssumeRole", Resource.OfArn($"arn:aws:iam::{Number}:role/r"));
        var who = User(Account, "ann", isAdministrator ? [Allow("*", "*")] : []);
        AccessRules.Decide(who, ask, facts, new AccessState("one")).Denial.ShouldBe(denial);
        (AccessRules.Decide(Account, ask, facts, new AccessState("one")).Grant is not null).ShouldBe(trusted == Number);
    }

    [Theory]
    [InlineData("accounts.google.com", "accounts.google.com", true)]
    [InlineData("accounts.google.com", "evil.example/accounts.google.com", false)]
    [InlineData("accounts.google.com", "evil.example/x:oidc-provider/accounts.google.com", false)]
    [InlineData("sso.example.com", "sso.example.com", false)]
    public void Only_the_built_in_providers_of_AWS_are_trusted_by_name(string trusted, string provider, bool isAllowed)
    {
        var statement = $"{{'Effect':'Allow','Principal':{{'Federated':'{trusted}'}},'Action':'sts:*'}}";
        var facts = new Facts("one") { Policy = Compile(PolicyKind.Trust, statement) };
        var ask = new Ask("sts:AssumeRoleWithWebIdentity", Resource.OfArn($"arn:aws:iam::{Number}:role/r"));
        var who = new Principal(PrincipalKind.WebIdentity, "", "ann")
        {
            Arn = $"arn:aws:iam::{Number}:oidc-provider/{provider}",
        };

        (AccessRules.Decide(who, ask, facts, new AccessState("one")).Grant is not null).ShouldBe(isAllowed);
    }

    [Fact]
    public void Policies_can_name_every_action_of_the_operation_table() => S3OperationTable.All
        .SelectMany(row => row.Asks).SelectMany(ask => new[] { ask.Action, ask.ActionFor("1") })
        .Where(action => action.StartsWith("s3:", StringComparison.Ordinal) && S3Actions.Find(action) is null)
        .ShouldBeEmpty();

    private static bool Reads(Principal who, string key, ConditionValues? context = null) => AccessRules.Decide(
        who,
        new Ask("s3:GetObject", new Resource("b", System.Text.Encoding.UTF8.GetBytes(key))),
        new Facts("one") { Context = context },
        AccessState.Empty).Grant is not null;
}
