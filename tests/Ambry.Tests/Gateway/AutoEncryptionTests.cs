using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class AutoEncryptionTests
{
    private const string Kind = "x-amz-server-side-encryption";

    [Fact]
    public async Task New_content_is_encrypted_and_is_never_added_to_older_plaintext()
    {
        await using var shards = InMemoryMetadataStore.Create(new MetadataOptions());
        await using var before = await GatewayWorld.StartAsync(shards: shards);
        await before.CreateBucketAsync();
        await before.PutAsync("/bucket/old", "text");
        string upload = (await before.SendAsync("POST", "/bucket/parts", [("uploads", "")])).Value("UploadId")!;
        await before.PutDocumentAsync("/bucket", "encryption", """
            <ServerSideEncryptionConfiguration><Rule>
            <BlockedEncryptionTypes><EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes>
            </Rule></ServerSideEncryptionConfiguration>
            """);

        await using var world = await GatewayWorld.StartAsync(new() { EncryptsAll = true }, shards: shards);

        (await world.PutAsync("/bucket/new", "text"))[Kind].ShouldBe("AES256");
        (await world.PutAsync("/bucket/new", "more", ("x-amz-write-offset-bytes", "4")))[Kind].ShouldBe("AES256");
        (await world.PutAsync("/bucket/own", "text", (Kind, "aws:kms")))[Kind].ShouldBe("aws:kms");
        (await world.PutAsync("/bucket/old", "more", ("x-amz-write-offset-bytes", "4"))).Text
            .ShouldContain("older and unencrypted");
        (await world.SendAsync("PUT", "/bucket/parts", [("partNumber", "1"), ("uploadId", upload)])).Text
            .ShouldContain("older and unencrypted");
    }
}
