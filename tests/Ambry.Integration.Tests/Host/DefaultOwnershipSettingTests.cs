using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Embedded;

namespace Ambry.Integration.Tests.Host;

public sealed class DefaultOwnershipSettingTests
{
    [Theory]
    [InlineData(null, "BucketOwnerEnforced")]
    [InlineData("objectwriter", "ObjectWriter")]
    [InlineData("BucketOwnerPreferred", "BucketOwnerPreferred")]
    public void The_key_and_the_flag_take_the_names_of_s3(string? text, string expected)
    {
        ReadFile(text).Options!.S3!.Gateway.DefaultOwnership.ObjectOwnership.ShouldBe(expected);
        var parsed = DevCommand.Create().Parse(text is null ? [] : ["--default-object-ownership", text]);
        DevDefaults.For("/d", settings => SettingsFlags.Read(settings, parsed))
            .S3!.Gateway.DefaultOwnership.ObjectOwnership.ShouldBe(expected);
    }

    [Fact]
    public async Task Another_name_is_refused_with_the_choices()
    {
        const string Choices = "must be one of BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter";
        ReadFile("public").Faults.ShouldHaveSingleItem().ShouldContain(Choices);
        DevCommand.Create().Parse(["--default-object-ownership", "public"]).Errors.ShouldHaveSingleItem().Message
            .ShouldContain(Choices);
        (await Should.ThrowAsync<ArgumentException>(
            () => AmbryServer.StartAsync(new() { DefaultObjectOwnership = "public" }))).Message.ShouldContain(Choices);
    }

    [Fact]
    public async Task A_program_from_before_2023_publishes_an_object()
    {
        await using var server = await AmbryServer.StartAsync(new() { DefaultObjectOwnership = "ObjectWriter" });
        using var s3 = new AmazonS3Client(
            server.AccessKey,
            server.SecretKey,
            new AmazonS3Config { ServiceURL = server.ServiceUrl, ForcePathStyle = true });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        await s3.PutBucketAsync("media");
        await s3.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "media",
            Key = "key",
            ContentBody = "public",
            CannedACL = S3CannedACL.PublicRead,
        });

        (await http.GetStringAsync(new Uri(server.Endpoint, "/media/key"))).ShouldBe("public");
    }

    [Fact]
    public async Task A_bucket_of_the_start_gets_the_configured_ownership()
    {
        await using var server = await AmbryServer.StartAsync(
            new() { DefaultObjectOwnership = "ObjectWriter", Buckets = { "media" } });
        using var s3 = new AmazonS3Client(
            server.AccessKey,
            server.SecretKey,
            new AmazonS3Config { ServiceURL = server.ServiceUrl, ForcePathStyle = true });

        var found = await s3.GetBucketOwnershipControlsAsync(new() { BucketName = "media" });

        found.OwnershipControls.Rules.ShouldHaveSingleItem().ObjectOwnership.Value.ShouldBe("ObjectWriter");
    }

    private static ServerOptionsResult ReadFile(string? text)
    {
        string key = text is null ? "" : $", \"defaultObjectOwnership\": \"{text}\"";
        string file = $$"""
            {
              "roles": ["gateway", "metadata"], "dataCenter": 1, "dataDir": "/d", "admin": "localhost:6101",
              "s3": { "listen": "localhost:9000"{{key}} }
            }
            """;
        return NodeFile.Read(Encoding.UTF8.GetBytes(file), "/", _ => null);
    }
}
