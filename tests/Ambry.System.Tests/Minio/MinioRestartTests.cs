using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Minio;

/// <summary>Opens a folder of `ambry dev`, whose account blocks public policies, with MinIO's settings.</summary>
public sealed class MinioRestartTests : IAsyncLifetime
{
    private readonly AmbryProcess _ambry = new();

    public async Task InitializeAsync()
    {
        await _ambry.StartAsync("--segment-size=8MiB");
        var client = new SignedClient(_ambry);
        byte[] block = """
            <PublicAccessBlockConfiguration><BlockPublicPolicy>true</BlockPublicPolicy></PublicAccessBlockConfiguration>
            """u8.ToArray();
        (await client.SendAsync("PUT", "/media")).Status.ShouldBe(200);
        (await client.SendAsync(
            "PUT", "/v20180820/configuration/publicAccessBlock", null, [("x-amz-account-id", "000000000000")], block))
            .Status.ShouldBe(200);
        await _ambry.TerminateAsync();

        _ambry.Variables["HOME"] = _ambry.DataFolder;
        _ambry.Variables["MINIO_ACCESS_KEY"] = AmbryProcess.AccessKey;
        _ambry.Variables["MINIO_SECRET_KEY"] = AmbryProcess.SecretKey;
        _ambry.CommandLine =
        [
            "server", _ambry.DataFolder, "--segment-size=8MiB", $"--address=127.0.0.1:{_ambry.Port}",
            $"--console-address=127.0.0.1:{_ambry.AdminPort}",
        ];
    }

    public async Task DisposeAsync() => await _ambry.DisposeAsync();

    [Fact]
    public async Task An_existing_bucket_stays_private_and_a_new_public_one_obeys_the_block()
    {
        _ambry.Variables["MINIO_DEFAULT_BUCKETS"] = "media:public,fresh:public";
        (await _ambry.RunAsync()).ShouldBe(1);
        _ambry.Output.ToString().ShouldContain("the bucket fresh cannot be created: the account's public access block");

        _ambry.Variables["MINIO_DEFAULT_BUCKETS"] = "media:public";
        _ambry.Variables["MINIO_REGION"] = "eu-north-1";
        await _ambry.StartAsync();
        var client = new SignedClient(_ambry);
        using var anonymous = new HttpClient();

        (await anonymous.GetAsync($"{_ambry.Endpoint}/media")).IsSuccessStatusCode.ShouldBeFalse();

        // A client that still signs for the former region may only discover the new one.
        (await client.SendAsync("GET", "/media", [("location", "")])).Text.ShouldContain("eu-north-1</Location");
        (await client.SendAsync("GET", "/media/key")).Code.ShouldBe("AuthorizationHeaderMalformed");
    }
}
