using Ambry.Access;
using Ambry.Access.Policies;
using Shouldly;
using Xunit;

namespace Ambry.Tests.WebConsole;

public sealed class RightsTests
{
    private static readonly Principal Root = new(PrincipalKind.Account, "root", "root");
    private static readonly Principal User = new(PrincipalKind.User, "root", "designer");

    [Fact]
    public void Only_lasting_identities_of_the_root_account_operate()
    {
        Operates(Root).ShouldBeTrue();
        Operates(Root with { Account = "other" }).ShouldBeFalse();
        Operates(Root with { IsServiceAccount = true }).ShouldBeFalse();
        Operates(Root with { ExpiresAt = DateTimeOffset.MaxValue }).ShouldBeFalse();
        Operates(User with { Account = "other", Policies = [Allowing("ambry:*")] }).ShouldBeFalse();
    }

    [Fact]
    public void A_user_operates_as_far_as_all_its_policies_allow()
    {
        Operates(User).ShouldBeFalse();
        Operates(User with { Policies = [Allowing("ambry:Get*")] }).ShouldBeTrue();
        Operates(User with { Policies = [Allowing("*")] }).ShouldBeFalse();
        Operates(User with { Policies = [Allowing("ambry:*")], Boundary = Allowing("s3:*") }).ShouldBeFalse();
        Operates(User with { Policies = [Allowing("ambry:*"), new("deny", Policy.DenyAll)] }).ShouldBeFalse();
    }

    [Theory]
    [InlineData("arn:aws:s3:::home/${aws:username}/*", "home", "designer/")]
    [InlineData("arn:aws:s3:::home/a/${aws:PrincipalTag/team}/*", "home", "a/")]
    [InlineData("arn:aws:s3:::logs-*/app?/x", null, "app")]
    [InlineData("*", null, "")]
    public void A_resource_names_its_literal_start(string resource, string? bucket, string prefix) =>
        NamedPrefixes.Find(Allowing("s3:*", resource).Policy, User).ShouldBe([new NamedPrefix(bucket, prefix)]);

    [Fact]
    public void A_bucket_policy_reveals_only_the_statements_that_name_the_caller()
    {
        const string arn = "arn:aws:iam::000000000000:user/designer";
        const string text = $$"""
            {"Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::b/unlisted/*"},
              {"Effect": "Allow", "Principal": {"AWS": "{{arn}}2"}, "Action": "s3:*", "Resource": "arn:aws:s3:::b/2/*"},
              {"Effect": "Allow", "Principal": {"AWS": "{{arn}}"}, "Action": "s3:*", "Resource": "arn:aws:s3:::b/1/*"}]}
            """;
        Policy.TryParseForBucket(text, "b", out Policy? policy, out string? error).ShouldBeTrue(error);

        NamedPrefixes.Find(policy!, User with { Arn = arn }).ShouldBe([new NamedPrefix("b", "1/")]);
    }

    private static bool Operates(Principal who) => OperatorRules.Allows(
        who, new OperatorAction("ambry:GetUsage", OperatorRight.Read), ConditionValues.Empty, new AccessState("root"));

    private static NamedPolicy Allowing(string action, string resource = "*")
    {
        string text = $$"""
            {"Version": "2012-10-17",
             "Statement": [{"Effect": "Allow", "Action": "{{action}}", "Resource": "{{resource}}"}]}
            """;
        Policy.TryParse(text, PolicyKind.Identity, out Policy? policy, out string? error).ShouldBeTrue(error);
        return new NamedPolicy("own", policy!);
    }
}
