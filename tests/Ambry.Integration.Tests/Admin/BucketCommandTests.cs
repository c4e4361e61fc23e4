using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>`ambryctl bucket list`.</summary>
public sealed class BucketCommandTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task The_buckets_of_all_accounts_are_listed_with_owner_and_versioning()
    {
        await ControlAsync("user add --id lister --access-key lister --secret-key the-secret-of-lister", 0);
        (await ControlAsync("bucket list --user lister", 0)).Trim().ShouldBe("NAME  OWNER  CREATED  VERSIONING");
        using var lister = new AmazonS3Client("lister", "the-secret-of-lister", (AmazonS3Config)Fixture.S3.Config);
        await Poll.UntilAsync(() => TryCreateAsync(lister), TimeSpan.FromMinutes(1), "the key is unknown");
        await lister.PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = "of-lister",
            VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
        });

        string table = await ControlAsync("bucket list", 0);
        JsonNode own = JsonNode.Parse(await ControlAsync("bucket list --user lister --json", 0))!;

        table.ShouldMatch($@"(?m)^{Bucket} +root +\d{{4}}-\S+Z +off$");
        table.ShouldMatch(@"(?m)^of-lister +lister +\S+ +enabled$");
        own["buckets"]!.AsArray().Select(bucket => $"{bucket!["name"]} {bucket["account"]}")
            .ShouldBe(["of-lister lister"]);
    }

    [Fact]
    public async Task An_unknown_account_is_named() =>
        (await ControlAsync("bucket list --user nobody", 1)).ShouldContain("there is no user nobody");

    /// <summary>A new key takes a moment to reach the gateway.</summary>
    private static async Task<bool> TryCreateAsync(AmazonS3Client client) =>
        await Record.ExceptionAsync(() => client.PutBucketAsync("of-lister")) is null;

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(Fixture.Ambry.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);
}
