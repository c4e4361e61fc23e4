using System.Net;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Access;

namespace Ambry.Integration.Tests.Admin;

/// <summary>How operations appear over HTTP.</summary>
public sealed class AdminServerTests
{
    [Theory]
    [InlineData("GET /nothing", 404, "", "not found: try /health/live or /health/ready")]
    [InlineData("PUT /users", 405, "GET, HEAD, POST", "use GET or POST")]
    [InlineData("GET /users/ann", 405, "DELETE", "use DELETE")]
    [InlineData("HEAD /users", 200, "", "")]
    public async Task A_miss_names_the_alternatives(string target, int status, string allow, string line)
    {
        await using AdminListener admin = await AdminListener.StartAsync();
        using var request = new HttpRequestMessage(new HttpMethod(target.Split(' ')[0]), target.Split(' ')[1]);

        using HttpResponseMessage answer = await admin.Client.SendAsync(request);

        ((int)answer.StatusCode).ShouldBe(status);
        string.Join(", ", answer.Content.Headers.Allow).ShouldBe(allow);
        (await answer.Content.ReadAsStringAsync()).Trim().ShouldBe(line);
    }

    [Theory]
    [InlineData(0, HttpStatusCode.OK)]
    [InlineData(1, HttpStatusCode.BadRequest)]
    public async Task A_body_ends_at_the_limit_of_its_operation(int excess, HttpStatusCode status)
    {
        await using AdminListener admin = await AdminListener.StartAsync(
            more: AdminHandler.Immediate(QuotaApi.SetForBucket, (_, request) => new TextLine(request.Name)));
        using var body = new StringContent("{}".PadRight(AdminOperation.SmallBodyBytesMax + excess));

        (await admin.Client.PostAsync("/buckets/b/quota", body)).StatusCode.ShouldBe(status);
    }

    [Fact]
    public async Task A_download_that_fails_midway_is_not_taken_for_whole()
    {
        var operation = new AdminOperation<NoRequest, Download>("GET /dump", "ambry:Dump", OperatorRight.Read, "");
        var dump = new Download(async (target, token) =>
        {
            await target.WriteAsync("half"u8.ToArray(), token);
            throw new IOException("the disk failed");
        });
        await using AdminListener admin =
            await AdminListener.StartAsync(more: AdminHandler.Immediate(operation, (_, _) => dump));

        await Should.ThrowAsync<HttpRequestException>(() => admin.Client.GetStringAsync("/dump"));
        (await admin.AskAsync("HEAD /dump")).Status.ShouldBe(HttpStatusCode.OK);
    }
}
