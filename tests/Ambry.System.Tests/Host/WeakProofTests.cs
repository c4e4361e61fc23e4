using System.Net;
using System.Security.Cryptography;
using System.Text;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Host;

/// <summary>Short secrets and long-lived version 2 URLs work, and the operator is warned.</summary>
public sealed class WeakProofTests : IDisposable
{
    private const string Secret = "ten-letter";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task A_short_secret_signs_a_url_for_years_with_one_warning_each_until_a_bound_is_set()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        Task warned = ambry.Output.WaitForAsync("access key ann has fewer than 16 characters", Limit);
        using var said = new StringWriter();
        int code = await ControlLine.RunAsync(
            [
                "user", "add", "--id", "ann", "--access-key", "ann", "--secret-key", Secret,
                "--admin", ambry.AdminEndpoint,
            ],
            new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System),
            default);
        code.ShouldBe(0, said.ToString());
        said.ToString().ShouldContain("warning: a secret of fewer than 16 characters");
        await warned;

        foreach (int days in (int[])[365, 730, 731, 7300])
        {
            (await ListBucketsAsync(ambry, days)).ShouldBe(HttpStatusCode.OK);
        }

        // The log is in order, so the line of a later event follows all warnings.
        Task later = ambry.Output.WaitForAsync("AKIASTRANGER", Limit);
        await _http.GetAsync($"{ambry.Endpoint}/?AWSAccessKeyId=AKIASTRANGER&Expires=9999999999&Signature=x");
        await later;
        ambry.Output.ToString().Split('\n').Where(line => line.Contains("A version 2 URL of access key ann"))
            .ShouldHaveSingleItem().ShouldContain("--old-url-life-max");

        await ambry.TerminateAsync();
        await ambry.StartAsync("--old-url-life-max", "366d");
        (await ListBucketsAsync(ambry, 365)).ShouldBe(HttpStatusCode.OK);
        (await ListBucketsAsync(ambry, 730)).ShouldBe(HttpStatusCode.Forbidden);
    }

    private async Task<HttpStatusCode> ListBucketsAsync(AmbryProcess ambry, int lifeDays)
    {
        long expires = TimeProvider.System.GetUtcNow().AddDays(lifeDays).ToUnixTimeSeconds();
#pragma warning disable CA5350 // Signature version 2 is defined with SHA-1.
        byte[] mac = HMACSHA1.HashData(
            Encoding.UTF8.GetBytes(Secret), Encoding.UTF8.GetBytes($"GET\n\n\n{expires}\n/"));
#pragma warning restore CA5350
        string signature = Uri.EscapeDataString(Convert.ToBase64String(mac));
        using var answer = await _http.GetAsync(
            $"{ambry.Endpoint}/?AWSAccessKeyId=ann&Expires={expires}&Signature={signature}");
        return answer.StatusCode;
    }
}
