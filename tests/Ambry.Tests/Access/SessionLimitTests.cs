using Ambry.Access;
using Ambry.Access.Policies;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Access;

public sealed class SessionLimitTests
{
    private const string Arn = "arn:aws:iam::000000000000:user/catalog";

    [Theory]
    [InlineData("table/1", true)]
    [InlineData("other/1", false)]
    public void A_bucket_policy_that_names_the_user_does_not_lift_the_limit_of_its_session(string key, bool isAllowed)
    {
        var session = new Principal(PrincipalKind.User, "owner", "catalog")
        {
            Arn = Arn,
            IssuedAt = DateTimeOffset.UnixEpoch,
            SessionPolicies = [new NamedPolicy("inline", Allow(PolicyKind.Session, "", "lake/table/*"))],
        };
        var facts = new Facts("owner")
        {
            Policy = Allow(PolicyKind.Resource, $$""" "Principal":{"AWS":"{{Arn}}"}, """, "lake/*"),
        };
        var ask = new Ask("s3:GetObject", new Resource("lake", System.Text.Encoding.UTF8.GetBytes(key)));

        (AccessRules.Decide(session, ask, facts, AccessState.Empty).Grant is not null).ShouldBe(isAllowed);
    }

    private static Policy Allow(PolicyKind kind, string principal, string resource)
    {
        string text = $$"""
            {"Statement":[{ {{principal}} "Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::{{resource}}"}]}
            """;
        Policy.TryParse(text, kind, out Policy? policy, out string? error).ShouldBeTrue(error);
        return policy!;
    }
}
