using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Access;

/// <summary>The suite `differential` compares these meanings with MinIO's. Here are their bounds.</summary>
public sealed class MinioPolicyTests
{
    private const string Media = "'Effect':'Allow','Action':'s3:*','Resource':'arn:aws:s3:::media/*'";
    private const string Everything = "'Effect':'Allow','Action':'*','Resource':'*'";
    private const string Administration = "'Effect':'Allow','Action':'admin:*'";

    private static readonly AccessState State = new("root");

    [Theory]
    [InlineData("media/*", "s3:ListBucket", "media", "", true)]
    [InlineData("media/*", "s3:ListBucket", "media2", "", false)]
    [InlineData("media/in/*", "s3:ListBucket", "media", "", false)]
    [InlineData("*-logs/*", "s3:ListBucket", "web-logs", "", true)]
    [InlineData("*-logs/*", "s3:GetObject", "secrets", "of-logs", false)]
    public void A_pattern_for_all_objects_covers_their_bucket_and_no_other_object(
        string pattern, string action, string bucket, string key, bool isAllowed)
    {
        Principal who = User(Minio(Media.Replace("media/*", pattern, StringComparison.Ordinal)));

        Allows(who, action, new Resource(bucket, Encoding.UTF8.GetBytes(key))).ShouldBe(isAllowed);
    }

    [Fact]
    public void The_same_text_from_anywhere_else_keeps_its_narrow_meaning() =>
        Allows(User(Aws(Media)), "s3:ListBucket", new Resource("media", default)).ShouldBeFalse();

    [Theory]
    [InlineData(Everything)]
    [InlineData("'Effect':'Allow','NotAction':'s3:PutObject','Resource':'*'")]
    [InlineData("'Effect':'Allow','Action':['sts:*','s3:*'],'NotResource':'arn:aws:s3:::media'")]
    public void No_wildcard_reaches_beyond_s3(string statement)
    {
        Principal who = User(Minio(statement));

        Allows(who, "s3:GetObject", new Resource("other", "key"u8.ToArray())).ShouldBeTrue();
        Allows(who, "iam:CreateUser", Resource.OfArn("arn:aws:iam::000000000000:user/new")).ShouldBeFalse();
        Allows(who, "sts:GetFederationToken", Resource.Store).ShouldBeFalse();
        Administers(who).ShouldBeFalse();
    }

    [Fact]
    public void Only_a_policy_of_the_dialect_allows_administration_and_any_policy_denies_it()
    {
        Administers(User(Minio(Administration))).ShouldBeTrue();
        Administers(User(Aws(Everything))).ShouldBeFalse();
        Administers(User(Aws(Everything), Minio(Media))).ShouldBeFalse();
        Administers(User(Minio(Administration), Policy.DenyAll)).ShouldBeFalse();
        Administers(User(Minio(Administration)) with { Account = "another" }).ShouldBeFalse();
        Administers(User(Minio(Administration)) with { IssuedAt = DateTimeOffset.UnixEpoch }).ShouldBeFalse();
    }

    [Theory]
    [InlineData("'Action':'*','Resource':'arn:aws:s3:::secret/*'", true, true)]
    [InlineData("'Action':'*','Resource':'arn:aws:s3:::*'", false, false)]
    [InlineData("'NotAction':'s3:GetObject','Resource':'*'", true, false)]
    public void A_wide_deny_reaches_as_far_as_its_resources(string deny, bool reads, bool administers)
    {
        Principal who = User(Minio(Media), Minio(Administration), Minio($"'Effect':'Deny',{deny}"));

        Allows(who, "s3:GetObject", new Resource("media", "key"u8.ToArray())).ShouldBe(reads);
        Administers(who).ShouldBe(administers);
    }

    [Fact]
    public void A_session_policy_or_an_expiry_never_adds_a_right()
    {
        NamedPolicy[] wide = [new("chosen", Minio(Everything))];
        var root = new Principal(PrincipalKind.Account, "root", "root");

        (User(Aws(Media)) with { SessionPolicies = wide }).HasMinioPolicy.ShouldBeFalse();
        (User(Minio(Media)) with { Boundary = new("limit", Aws(Media)) }).HasMinioPolicy.ShouldBeFalse();
        Administers(root).ShouldBeTrue();
        Administers(root with { IsServiceAccount = true, ExpiresAt = DateTimeOffset.MaxValue }).ShouldBeFalse();
    }

    [Fact]
    public void Only_an_unlimited_key_of_a_minio_user_manages_its_own_keys()
    {
        Principal who = User(Minio(Media));

        ManagesOwn(who).ShouldBeTrue();
        ManagesOwn(User(Aws(Everything))).ShouldBeFalse();
        ManagesOwn(who with { ExpiresAt = DateTimeOffset.MaxValue }).ShouldBeFalse();
        ManagesOwn(who with { SessionPolicies = who.Policies }).ShouldBeFalse();
        ManagesOwn(User(Minio(Media), Minio("'Effect':'Deny','Action':'admin:Create*'"))).ShouldBeFalse();

        static bool ManagesOwn(Principal who) =>
            MinioAdminRules.AllowsOwn(who, "admin:CreateServiceAccount", ConditionValues.Empty, State);
    }

    [Fact]
    public void A_bucket_policy_that_names_the_user_does_not_lift_the_limit_of_its_service_account()
    {
        Principal who = User() with { IsServiceAccount = true, SessionPolicies = [new("own", Minio(Media))] };
        string text = Document($"'Principal':{{'AWS':'{who.Arn}'}},{Everything}");
        Policy.TryParse(text, PolicyKind.Resource, out Policy? ofBucket, out string? error).ShouldBeTrue(error);
        var ask = new Ask("s3:GetObject", new Resource("other", "key"u8.ToArray()));

        AccessRules.Decide(User(), ask, new Facts("root") { Policy = ofBucket }, State).Grant.ShouldNotBeNull();
        AccessRules.Decide(who, ask, new Facts("root") { Policy = ofBucket }, State).Grant.ShouldBeNull();
    }

    private static bool Allows(Principal who, string action, Resource resource) =>
        AccessRules.Decide(who, new Ask(action, resource), new Facts("root"), State).Grant is not null;

    private static bool Administers(Principal who) =>
        MinioAdminRules.Allows(who, "admin:CreateUser", ConditionValues.Empty, State);

    private static Principal User(params Policy[] policies) => new(PrincipalKind.User, "root", "alice")
    {
        Arn = "arn:aws:iam::000000000000:user/alice",
        Policies = [.. policies.Select(policy => new NamedPolicy("attached", policy))],
    };

    private static string Document(string statement) => $"{{'Statement':[{{{statement}}}]}}".Replace('\'', '"');

    private static Policy Minio(string statement)
    {
        Policy.TryParseMinio(Document(statement), out Policy? policy, out string? error).ShouldBeTrue(error);
        return policy!;
    }

    private static Policy Aws(string statement)
    {
        Policy.TryParse(Document(statement), PolicyKind.Identity, out var policy, out var error).ShouldBeTrue(error);
        return policy!;
    }
}
