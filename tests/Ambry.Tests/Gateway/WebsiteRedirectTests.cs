using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class WebsiteRedirectTests : GatewayTest
{
    private const string Header = "x-amz-website-redirect-location";

    [Fact]
    public async Task A_location_is_checked_and_returned_but_not_inherited_by_a_copy()
    {
        (await World.PutAsync("/bucket/k", "", (Header, "elsewhere"))).Code.ShouldBe("InvalidRedirectLocation");
        await World.PutAsync("/bucket/k", "", (Header, "/new"));
        (await World.GetAsync("/bucket/k"))[Header].ShouldBe("/new");

        (await World.PutAsync("/bucket/copy", "", ("x-amz-copy-source", "/bucket/k"))).Status.ShouldBe(200);
        (await World.HeadAsync("/bucket/copy"))[Header].ShouldBeNull();
        await World.PutAsync("/bucket/k", "", ("x-amz-copy-source", "/bucket/k"), (Header, "https://a.example/"));
        (await World.HeadAsync("/bucket/k"))[Header].ShouldBe("https://a.example/");
    }
}
