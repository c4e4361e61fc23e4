using Ambry.Integration.Tests.Sessions;

namespace Ambry.Integration.Tests.Iam;

/// <summary>A constraint of AWS's service model fails with ValidationError, and results have its members.</summary>
public sealed class ServiceModelTests : SessionWorld
{
    private const string Validation = "400 ValidationError";
    private const string Input = "400 InvalidInput";
    private const string NoArn = "long-enough-but-not-an-arn";
    private const string BuiltIn = "PolicyArn=arn:aws:iam::aws:policy/ReadOnlyAccess";

    [Fact]
    public async Task Invalid_parameters_have_the_codes_of_AWS()
    {
        await CreateRoleAsync("ci", Trusting(Number));
        (string Request, string Outcome)[] cases =
        [
            ($"AttachRolePolicy RoleName=ci PolicyArn={NoArn}", Validation),
            ("AttachRolePolicy RoleName=ci PolicyArn=arn:other:iam::aws:policy/ReadOnlyAccess", Validation),
            ("AttachRolePolicy RoleName=ci PolicyArn=arn:aws:s3:::bucket/not-of-iam", Input),
            ($"PutRolePermissionsBoundary RoleName=ci PermissionsBoundary={NoArn}", Validation),
            ($"GetOpenIDConnectProvider OpenIDConnectProviderArn={NoArn}", Validation),
            ($"GetRole RoleName={new string('r', 65)}", Validation),
            ($"GetUser UserName={new string('u', 65)}", "404 NoSuchEntity"),
            ($"AttachUserPolicy UserName={new string('u', 65)} {BuiltIn}", Validation),
            ("SimulateCustomPolicy ActionNames.member.1=s3:GetObject PolicyInputList.member.1=", Validation),
            ("SimulateCustomPolicy ActionNames.member.1=s3:GetObject ResourcePolicy=", Validation),
            ($"GetPolicyVersion {BuiltIn} VersionId=1", Validation),
            ($"GetPolicyVersion {BuiltIn} VersionId=v9", "404 NoSuchEntity"),
            ($"ListEntitiesForPolicy {BuiltIn} EntityFilter=Nobody", Validation),
            ($"ListEntitiesForPolicy {BuiltIn} EntityFilter=AWSManagedPolicy", Input),
            ("UpdateAccessKey AccessKeyId=AKIAROOT Status=Expired", Input),
            ("CreateOpenIDConnectProvider Url=https://id.example ThumbprintList.member.1=abc", Validation),
            ("SimulateCustomPolicy", Validation),
            ("SimulateCustomPolicy ActionNames.member.1=s3:GetObject ResourceArns.member.1=", Validation),
        ];
        List<string> wrong = [];
        foreach ((string request, string outcome) in cases)
        {
            string[] words = request.Split(' ');
            Reply reply = await Gateway.CallAsync(Root, "iam", words[0], words[1..]);
            wrong.AddRange(reply.Outcome == outcome ? [] : [$"{request}: {reply.Outcome}"]);
        }

        wrong.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("GetSessionToken TokenCode=12345x", Validation)]
    [InlineData("GetSessionToken SerialNumber=short", Validation)]
    [InlineData("GetSessionToken SerialNumber=GAHT12345678 TokenCode=123456", Denied)]
    [InlineData("GetFederationToken Name=app TransitiveTagKeys.member.1=a*", Validation)]
    public async Task Invalid_parameters_of_STS_have_the_codes_of_AWS(string request, string outcome)
    {
        string[] words = request.Split(' ');

        (await StsAsync(Root, words[0], words[1..])).Outcome.ShouldBe(outcome);
    }

    [Theory]
    [InlineData("GetRole RoleName=ci", "RoleLastUsed", "")]
    [InlineData("ListRoles", "RoleLastUsed", null)]
    [InlineData("GetAccountAuthorizationDetails", "RoleLastUsed", "")]
    [InlineData("GetAccountAuthorizationDetails", "InstanceProfileList", "")]
    [InlineData("GetAccountAuthorizationDetails", "Tags", "")]
    public async Task A_role_has_its_empty_members(string request, string member, string? value)
    {
        await CreateRoleAsync("ci", Trusting(Number));
        string[] words = request.Split(' ');

        (await IamAsync(words[0], words[1..]))[member].ShouldBe(value);
    }

    [Fact]
    public async Task The_summary_has_the_entries_that_security_checks_read()
    {
        string summary = (await IamAsync("GetAccountSummary"))["SummaryMap"]!;

        summary.ShouldContain("AccountMFAEnabled0");
        summary.ShouldContain("AccountAccessKeysPresent1");
    }
}
