using Ambry.Access;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Access;

public sealed class AccessRulesTests
{
    private static readonly AccessState State = new("root");

    private static readonly OperatorAction[] Declared =
    [
        new("ambry:GetHealth", OperatorRight.None),
        new("ambry:GetMetrics", OperatorRight.Metrics),
        new("ambry:GetHealthReason", OperatorRight.Read),
        new("ambry:ListUsers", OperatorRight.Read),
        new("ambry:BackUpMapping", OperatorRight.Operate),
    ];

    [Theory]
    [InlineData("root", "ann", AccessReason.Root)]
    [InlineData("root", null, AccessReason.Root)]
    [InlineData("ann", "ann", AccessReason.Owner)]
    [InlineData("ann", null, AccessReason.Unowned)]
    [InlineData("ann", "eve", AccessReason.None)]
    [InlineData("ann", "root", AccessReason.None)]
    [InlineData("ann", "", AccessReason.None)]
    public void An_account_reaches_its_own_and_root_reaches_all(string account, string? owner, AccessReason reason)
    {
        var who = new Principal(PrincipalKind.Account, account, account);
        var decision = Decide(who, "s3:GetObject", owner);
        decision.Reason.ShouldBe(reason);
        (decision.Grant is null).ShouldBe(reason == AccessReason.None);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("ann")]
    public void Who_proves_nothing_may_do_nothing(string? owner) =>
        Decide(Principal.Anonymous, "s3:GetObject", owner).Grant.ShouldBeNull();

    [Theory]
    [InlineData(OperatorRight.None, "ambry:GetMetrics", AccessReason.None)]
    [InlineData(OperatorRight.Metrics, "ambry:GetMetrics", AccessReason.Operator)]
    [InlineData(OperatorRight.Metrics, "ambry:ListUsers", AccessReason.None)]
    [InlineData(OperatorRight.Read, "ambry:ListUsers", AccessReason.Operator)]
    [InlineData(OperatorRight.Read, "ambry:BackUpMapping", AccessReason.None)]
    [InlineData(OperatorRight.Read, "ambry:SomethingNew", AccessReason.None)]
    [InlineData(OperatorRight.Operate, "ambry:SomethingNew", AccessReason.Operator)]
    [InlineData(OperatorRight.Operate, "s3:GetObject", AccessReason.None)]
    [InlineData(OperatorRight.Operate, "s3:ListAllMyBuckets", AccessReason.None)]
    [InlineData(OperatorRight.Operate, "blob:GetBlob", AccessReason.None)]
    public void Operators_run_the_store_and_read_nothing_of_what_is_in_it(
        OperatorRight right, string action, AccessReason reason)
    {
        var who = new Principal(PrincipalKind.Operator, "", "operator") { Right = right };
        Decide(who, action, null).Reason.ShouldBe(reason);
    }

    [Theory]
    [InlineData(PrincipalKind.Service, "blob:SignUrl", AccessReason.Service)]
    [InlineData(PrincipalKind.Service, "s3:GetObject", AccessReason.None)]
    [InlineData(PrincipalKind.Service, "ambry:GetMetrics", AccessReason.None)]
    [InlineData(PrincipalKind.SignedUrl, "blob:GetBlob", AccessReason.SignedUrl)]
    [InlineData(PrincipalKind.SignedUrl, "blob:DeleteBlob", AccessReason.SignedUrl)]
    [InlineData(PrincipalKind.SignedUrl, "blob:SignUrl", AccessReason.None)]
    [InlineData(PrincipalKind.SignedUrl, "blob:UpdateTtl", AccessReason.None)]
    [InlineData(PrincipalKind.Anonymous, "blob:GetBlob", AccessReason.None)]
    [InlineData(PrincipalKind.Anonymous, "blob:HealthCheck", AccessReason.Public)]
    [InlineData(PrincipalKind.Anonymous, "ambry:GetHealth", AccessReason.Public)]
    [InlineData(PrincipalKind.Anonymous, "ambry:GetHealthReason", AccessReason.None)]
    [InlineData(PrincipalKind.Account, "blob:GetBlob", AccessReason.None)]
    [InlineData(PrincipalKind.Account, "ambry:GetMetrics", AccessReason.None)]
    public void Each_kind_of_proof_opens_what_it_is_for(PrincipalKind kind, string action, AccessReason reason) =>
        Decide(new Principal(kind, kind == PrincipalKind.Account ? "root" : "", "x"), action, null).Reason
            .ShouldBe(reason);

    [Fact]
    public void A_grant_says_what_was_asked()
    {
        var ask = new Ask("s3:PutObject", new Resource("bucket", "key"u8.ToArray()));
        var who = new Principal(PrincipalKind.Account, "ann", "ann");
        AccessRules.Decide(who, ask, new Facts("ann"), State).Grant!.Ask.ShouldBe(ask);
    }

    [Fact]
    public void Nobody_else_makes_a_grant_or_the_path_that_takes_one()
    {
        typeof(Grant).GetConstructors().ShouldBeEmpty();
        typeof(ObjectPath).GetConstructors().ShouldBeEmpty();
        typeof(ObjectPath).GetProperties().ShouldAllBe(property => property.SetMethod!.IsAssembly);
    }

    private static Decision Decide(Principal who, string action, string? owner) =>
        Array.Find(Declared, declared => declared.Name == action) is { } known
            ? AccessRules.DecideOperation(who, known)
            : AccessRules.Decide(
                who, new Ask(action, new Resource("bucket", "key"u8.ToArray())), new Facts(owner), State);
}
