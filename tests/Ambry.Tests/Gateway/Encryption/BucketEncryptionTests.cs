using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Encryption;

public sealed class BucketEncryptionTests : EncryptionTest
{
    [Fact]
    public async Task The_default_applies_to_new_objects_without_headers()
    {
        await WriteAsync("old", "plain");
        await OkAsync(SetDefaultAsync("aws:kms", "first"));

        (await World.QueryAsync("/bucket", ("encryption", ""))).Value("KMSMasterKeyID").ShouldBe("first");
        (await WriteAsync("new", "plain"))[Sse].ShouldBe("aws:kms");
        (await WriteAsync("own", "s3"))[Sse].ShouldBe("AES256");
        (await World.PutAsync("/bucket/copy", "", From("old", "plain")))[Sse].ShouldBe("aws:kms");
        (await World.HeadAsync("/bucket/old"))[Sse].ShouldBeNull();
        (await CountPlainBlobsAsync()).ShouldBe(1);

        await OkAsync(World.SendAsync("DELETE", "/bucket", [("encryption", "")]));
        (await World.QueryAsync("/bucket", ("encryption", ""))).Status.ShouldBe(404);
        (await WriteAsync("later", "plain"))[Sse].ShouldBeNull();
        await ShouldReadAsync("new");
    }

    [Fact]
    public async Task A_default_that_cannot_work_is_refused()
    {
        (await SetDefaultAsync("aws:kms", "unknown")).Code.ShouldBe("KMS.NotFoundException");
        (await SetDefaultAsync("AES256", "first")).Code.ShouldBe("InvalidArgument");
        (await SetDefaultAsync("DES")).Code.ShouldBe("MalformedXML");
        (await ConfigureAsync("")).Code.ShouldBe("MalformedXML");
    }

    [Fact]
    public async Task Blocked_customer_keys_still_read()
    {
        await WriteAsync("key", "c1");
        await OkAsync(ConfigureAsync(
            "<BlockedEncryptionTypes><EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes>"));

        (await World.PutAsync("/bucket/key", "x", Writing("c2"))).Code.ShouldBe("AccessDenied");
        await ShouldReadAsync("key", "c1");
    }
}
