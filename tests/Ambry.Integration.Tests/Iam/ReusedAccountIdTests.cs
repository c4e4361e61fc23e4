using Ambry.Identity.Accounts;
using Ambry.Integration.Tests.Sessions;

namespace Ambry.Integration.Tests.Iam;

/// <summary>The account "ann" is removed and added again. The root account's "bucket" has ACLs.</summary>
public sealed class ReusedAccountIdTests : SessionWorld
{
    private const string AnnNumber = "444455556666";

    private Keys _ann = null!;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        await AddAnnAsync();
        await ExpectAsync(
            "200",
            Root,
            "PUT /bucket?ownershipControls",
            "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>");
    }

    [Theory]
    [InlineData("object ACL", "GET /bucket/x")]
    [InlineData("ACL of an upload", "GET /bucket/new")]
    [InlineData("bucket ACL", "GET /bucket")]
    [InlineData("own object", "GET /bucket/hers")]
    [InlineData("own object", "GET /bucket/hers?acl")]
    [InlineData("CanonicalUser", "GET /bucket/x")]
    [InlineData("AWS", "GET /bucket/x")]
    public async Task Each_account_with_the_id_has_only_the_grants_made_to_it(string grant, string request)
    {
        for (int generation = 0; generation < 3; generation++)
        {
            await GrantAsync(grant);
            await ExpectAsync("200", _ann, request);
            await ExpectAsync("200", await CreateUserAsync("user", Everything, _ann), request);

            await ReplaceAnnAsync();

            await ExpectAsync(Denied, _ann, request);
        }
    }

    [Fact]
    public async Task A_role_trusts_an_account_number_only_for_the_account_that_had_it()
    {
        await CreateRoleAsync("ci", Trusting(AnnNumber));
        await ReplaceAnnAsync();
        Keys user = await CreateUserAsync("user", Everything, _ann);
        (await AssumeAsync(user, "ci")).Outcome.ShouldBe(Denied);

        await IamAsync("UpdateAssumeRolePolicy", "RoleName=ci", $"PolicyDocument={Policy(Trusting(AnnNumber))}");

        (await AssumeAsync(user, "ci")).Outcome.ShouldBe("200");
    }

    [Fact]
    public async Task A_federated_user_of_the_new_account_does_not_match_a_grant_to_its_namesake()
    {
        string statement = $"{{'Effect':'Allow','Principal':{{'AWS':'arn:aws:sts::{AnnNumber}:federated-user/app'}},"
            + "'Action':'s3:GetObject','Resource':'arn:aws:s3:::bucket/*'}";
        await ExpectAsync("204", Root, "PUT /bucket?policy", Policy(statement));
        await ReplaceAnnAsync();
        Keys app = (await StsAsync(_ann, "GetFederationToken", "Name=app", $"Policy={Policy(Everything)}")).Keys;
        await ExpectAsync(Denied, app, "GET /bucket/x");

        await ExpectAsync("204", Root, "PUT /bucket?policy", Policy(statement));

        await ExpectAsync("200", app, "GET /bucket/x");
    }

    [Fact]
    public async Task An_ACL_shows_the_new_account_by_its_id_and_the_removed_one_by_another()
    {
        await GrantAsync("object ACL");
        await ReplaceAnnAsync();
        await GrantAsync("ACL of an upload");

        (await ExpectAsync("200", Root, "GET /bucket/x?acl")).Text.ShouldContain("<ID>ann/0</ID>");
        (await ExpectAsync("200", Root, "GET /bucket/new?acl")).Text.ShouldContain("<ID>ann</ID>");
        (await ExpectAsync("200", _ann, "GET /"))["ID"].ShouldBe("ann");
    }

    [Fact]
    public async Task The_public_access_block_of_the_removed_account_goes_with_it()
    {
        const string Block = $"/v20180820/configuration/publicAccessBlock|x-amz-account-id: {AnnNumber}";
        const string Document = "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls>"
            + "</PublicAccessBlockConfiguration>";
        await ExpectAsync("200", _ann, $"PUT {Block}", Document);

        await ReplaceAnnAsync();

        await ExpectAsync("404 NoSuchPublicAccessBlockConfiguration", _ann, $"GET {Block}");
    }

    private async Task GrantAsync(string grant)
    {
        if (grant is "CanonicalUser" or "AWS")
        {
            string statement = $"{{'Effect':'Allow','Principal':{{'{grant}':'{(grant == "AWS" ? AnnNumber : "ann")}'}},"
                + "'Action':'s3:GetObject','Resource':'arn:aws:s3:::bucket/*'}";
            await ExpectAsync("204", Root, "PUT /bucket?policy", Policy(statement));
            return;
        }

        await ExpectAsync("200", Root, grant switch
        {
            "object ACL" => "PUT /bucket/x?acl|x-amz-grant-read: id=ann",
            "ACL of an upload" => "PUT /bucket/new|x-amz-grant-read: id=ann",
            "bucket ACL" => "PUT /bucket?acl|x-amz-grant-read: id=ann",
            _ => "PUT /bucket?acl|x-amz-grant-write: id=ann",
        });
        if (grant == "own object")
        {
            await ExpectAsync("200", _ann, "PUT /bucket/hers");
        }
    }

    private async Task ReplaceAnnAsync()
    {
        (await Users.RemoveAsync("ann", heir: null, default)).ShouldBe(ServiceResult.Done);
        Time.Advance(TimeSpan.FromSeconds(1));
        await AddAnnAsync();
    }

    private async Task AddAnnAsync()
    {
        (_, CredentialRecord? key, ServiceResult answer) =
            await Users.AddAsync(new NewUser("ann", AnnNumber, "", ""), new NewCredential(null, null), default);
        answer.ShouldBe(ServiceResult.Done);
        _ann = new Keys(key!.AccessKey, key.SecretKey);
        await Gateway.FollowAsync();
    }

    private async Task<Reply> ExpectAsync(string outcome, Keys caller, string request, string body = "")
    {
        Reply reply = await Gateway.S3Async(caller, request, body);
        reply.Outcome.ShouldBe(outcome, $"{request}: {reply.Text}");
        return reply;
    }
}
