using System.Net;
using System.Net.Http.Headers;
using System.Reflection;
using System.Text.Json;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Host;

/// <summary>Who may use the operators' listener of `ambry dev`, and what it says of its health.</summary>
public sealed class DevAdminTests
{
    private const string Token = "@0123456789abcdef";

    [Theory]
    [InlineData("0.0.0.0:9001", null, "is missing: 0.0.0.0:9001 can be reached from other machines")]
    [InlineData("*:9001", null, "is missing: *:9001 can be reached from other machines")]
    [InlineData("*:9001", Token, null)]
    [InlineData("127.0.0.1:9001", null, null)]
    [InlineData("127.0.0.1:9001", "short", "must have 16 characters or more")]
    public void Beyond_the_loopback_there_is_no_listener_without_a_token(string admin, string? token, string? fault)
    {
        ListenAddress.TryParse(admin, out ListenAddress? address, out _).ShouldBeTrue();

        AdminToken.FaultOf(token, address).ShouldBe(fault);
    }

    [Fact]
    public async Task The_token_of_the_environment_holds_for_dev_and_health_is_for_everybody()
    {
        await using var ambry = new AmbryProcess();
        ambry.Variables[AdminToken.Variable] = Token;
        await ambry.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(ambry.AdminEndpoint) };

        (await http.GetAsync("/users")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        (await http.GetAsync("/health/ready")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await http.GetAsync("/health/read")).StatusCode.ShouldBe(HttpStatusCode.OK);

        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        (await http.GetAsync("/users")).StatusCode.ShouldBe(HttpStatusCode.OK);
        File.Exists(Path.Combine(ambry.DataFolder, AdminTokenFile.FileName)).ShouldBeFalse();
    }

    [Fact]
    public async Task Without_one_it_makes_a_token_that_it_keeps_and_notes_what_its_holder_does()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        string file = Path.Combine(ambry.DataFolder, AdminTokenFile.FileName);
        string token = await File.ReadAllTextAsync(file);
        if (!OperatingSystem.IsWindows())
        {
            File.GetUnixFileMode(file).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        (await ambry.TerminateAsync()).ShouldBe(0);
        await ambry.StartAsync();
        (await File.ReadAllTextAsync(file)).ShouldBe(token);
        using var http = new HttpClient { BaseAddress = new Uri(ambry.AdminEndpoint) };

        http.DefaultRequestHeaders.Host = "ambry.example";
        (await http.GetAsync("/users")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        Task audit = ambry.Output.WaitForAsync("POST /credentials answered 200", TimeSpan.FromSeconds(30));
        using HttpResponseMessage made = await http.PostAsync("/credentials", null);
        made.StatusCode.ShouldBe(HttpStatusCode.OK);
        await audit;

        using var key = JsonDocument.Parse(await made.Content.ReadAsStringAsync());
        string said = ambry.Output.ToString();
        said.ShouldContain("Ambry.Audit");
        said.ShouldContain(
            "admin at 127.0.0.1: POST /credentials answered 200: access key "
            + $"{key.RootElement.GetProperty("accessKey").GetString()} of root");
        said.ShouldNotContain(key.RootElement.GetProperty("secretKey").GetString()!);
        said.ShouldNotContain(token.Trim());
        said.ShouldContain("admin: refused 1 request(s) from 127.0.0.1: ForeignHost");
    }

    [Theory]
    [InlineData(null, "unready")]
    [InlineData("Metrics", "unready")]
    [InlineData("Read", "disk /mnt/d7 is Failed")]
    public async Task Only_operators_are_told_why_it_is_not_ready(string? right, string word)
    {
        Principal caller = right is null
            ? Principal.Anonymous
            : AdminAccess.ToOperator("x", Enum.Parse<OperatorRight>(right));

        AdminResult result = await AskAsync(HealthHandlers.Ready, caller, "disk /mnt/d7 is Failed", writeFault: null);

        result.Error.ShouldBe(AdminError.Unavailable(word));
    }

    [Theory]
    [InlineData(null, null, 200, 200)]
    [InlineData("no disk serves", null, 503, 503)]
    [InlineData(null, "uploads are refused", 503, 200)]
    public async Task While_uploads_are_refused_reads_are_served(
        string? degraded, string? refused, int ready, int read)
    {
        ((int)(await AskAsync(HealthHandlers.Ready, Principal.Anonymous, degraded, refused)).Status).ShouldBe(ready);
        ((int)(await AskAsync(HealthHandlers.Read, Principal.Anonymous, degraded, refused)).Status).ShouldBe(read);
    }

    [Fact]
    public async Task An_argument_that_begins_with_an_at_sign_names_no_file()
    {
        await using var ambry = new AmbryProcess();

        (await ambry.RunAsync("--durability", "@none")).ShouldBe(2);

        ambry.Output.ToString().ShouldContain("@none");
    }

    private static async Task<AdminResult> AskAsync(
        AdminHandler handler, Principal caller, string? fault, string? writeFault)
    {
        INodeComponents node = DispatchProxy.Create<INodeComponents, FaultyNode>();
        ((FaultyNode)node).Faults = (fault, writeFault);
        using var metrics = new MetricsText();
        var process = new ProcessView(new ReadinessState(), metrics, TimeProvider.System) { Opened = node };
        process.Readiness.SetReady();
        return await handler.RunAsync(new AdminContext(caller, process, default), new NoRequest());
    }

    /// <summary>A node that has nothing but its faults.</summary>
    public class FaultyNode : DispatchProxy
    {
        public (string? All, string? Writes) Faults { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == $"get_{nameof(INodeComponents.WriteFault)}" ? Faults.Writes : Faults.All;
    }
}
