using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Presigned;

public sealed class ListenSignatureTests : GatewayTest
{
    /// <summary>Version 2 does not sign "events", so a client with the URL of a listing could add it.</summary>
    [Theory]
    [InlineData("/bucket", "feed")]
    [InlineData("/bucket", "s3:ObjectCreated:*")]
    [InlineData("/", "s3:ObjectCreated:*")]
    public async Task An_old_url_of_a_listing_cannot_be_turned_into_a_stream(string path, string events)
    {
        var answer = await World.SendAsync(World.PresignOld("GET", path, [("events", events)]));

        answer.Status.ShouldBe(403);
        answer.Text.ShouldContain("Listening needs Signature Version 4.");
    }
}
