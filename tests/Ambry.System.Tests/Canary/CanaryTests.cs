using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ambry.Control;
using Ambry.Control.Canary;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Client;
using Ambry.S3.Operations;

namespace Ambry.SystemTests.Canary;

/// <summary>`ambryctl canary` against a real server, directly and through a proxy with a planted fault.</summary>
public sealed class CanaryTests(CanaryTests.Store store) : IClassFixture<CanaryTests.Store>
{
    /// <summary>It has the canary's prefix and the form of its names, but not their digest.</summary>
    private const string Bystander = "ambry-canary-0123456789abcdef-0123456789abcdef";

    private static readonly S3Keys Keys = new(AmbryProcess.AccessKey, AmbryProcess.SecretKey);

    [Fact]
    public async Task A_healthy_store_passes_every_implemented_operation_that_has_no_reason_to_be_left_out()
    {
        JsonElement result = await RunAsync(0, store.Ambry.Endpoint);

        result.GetProperty("verdict").GetString().ShouldBe("pass");
        string[] sent = [.. result.GetProperty("operations").EnumerateObject().Select(operation => operation.Name)];
        string[] implemented =
            [.. S3OperationTable.All.Where(row => row.State == S3OperationState.Implemented).Select(row => row.Name)];
        implemented.Except(sent).ShouldBe(CanaryRun.LeftOut.Keys, ignoreOrder: true);

        // The server's own count shows that the canary names its requests correctly.
        string metrics = await store.Http.GetStringAsync($"{store.Ambry.AdminEndpoint}/metrics");
        var served = Regex.Matches(metrics, "operation=\"(\\w+)\"").Select(match => match.Groups[1].Value)
            .Select(name => S3OperationTable.All.FirstOrDefault(row => row.Name == name)).OfType<S3Operation>()
            .Select(RouteOf);
        S3OperationTable.All.Where(row => sent.Contains(row.Name)).Select(RouteOf).Except(served).ShouldBeEmpty();
        await ShouldLeaveNothingAsync();
    }

    [Theory]
    [InlineData(PlantedFault.WrongByte, "^GetObject: byte \\d+ of the body")]
    [InlineData(PlantedFault.StaleListing, "^ListObject\\w+: (listing|common prefixes)")]
    [InlineData(PlantedFault.IgnoredCondition, "^PutObject: status: 412 PreconditionFailed")]
    public async Task A_planted_fault_is_a_wrong_answer_and_leaves_nothing(PlantedFault fault, string first)
    {
        await using var proxy = new FaultyGateway(new(store.Ambry.Endpoint), Keys, fault);

        JsonElement result = await RunAsync(1, await proxy.StartAsync(), "--seed", "7");

        JsonElement one = result.GetProperty("differences")[0];
        $"{one.GetProperty("operation")}: {one.GetProperty("subject")}: {one.GetProperty("expected")}"
            .ShouldMatch(first);
        result.GetProperty("seed").GetInt32().ShouldBe(7);
        await ShouldLeaveNothingAsync();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_continuous_run_passes_through_a_proxy_without_a_fault_until_it_is_stopped()
    {
        using var stop = new CancellationTokenSource();
        int holds = 0;
        await using var proxy = new FaultyGateway(new(store.Ambry.Endpoint), Keys, PlantedFault.None)
        {
            // The fourth request about a hold turns one on in the second round. The removal must lift it.
            Before = request => request.Method == HttpMethod.Put && request.Query.Any(one => one.Name == "legal-hold")
                && ++holds == 4 ? stop.CancelAsync() : Task.CompletedTask,
        };
        string[] words = ["--endpoint", await proxy.StartAsync(), "--continuous", "--rate", "100000"];

        (int exit, string output) = await RunAsync(words, Keys, stop.Token);

        exit.ShouldBe(0, output);
        output.ShouldContain("canary: pass; 1 round,");
        await ShouldLeaveNothingAsync();
    }

    [Theory]
    [InlineData("TERM", 130)]
    [InlineData("KILL", 137)]
    [Trait("Form", "Long")]
    public async Task A_signal_leaves_nothing_or_a_bucket_that_the_flag_removes(string signal, int exit)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var proxy = new FaultyGateway(new(store.Ambry.Endpoint), Keys, PlantedFault.None)
        {
            Before = request =>
                Task.FromResult(request.Query.Any(one => one.Name == "partNumber") && reached.TrySetResult()),
        };
        string url = await proxy.StartAsync();
        ProcessStartInfo start = Programs.ToStart("ambryctl", "canary", "--endpoint", url, "--rate", "100");
        start.Environment["AWS_ACCESS_KEY_ID"] = Keys.AccessKey;
        start.Environment["AWS_SECRET_ACCESS_KEY"] = Keys.SecretKey;
        using Process canary = ChildProcess.Launch(start);
        await reached.Task.WaitAsync(TimeSpan.FromMinutes(1));

        using Process kill = Process.Start("sh", ["-c", $"kill -{signal} {canary.Id}"]);
        await canary.WaitForExitAsync();

        canary.ExitCode.ShouldBe(exit, await canary.StandardOutput.ReadToEndAsync());
        int left = signal == "KILL" ? 1 : 0;
        (await RunAsync(0, url, "--remove-leftovers")).GetProperty("kept").GetArrayLength().ShouldBe(left);
        (await RunAsync(0, url, "--remove-leftovers", "--older-than", "0s"))
            .GetProperty("removed").GetArrayLength().ShouldBe(left);
        await ShouldLeaveNothingAsync();
    }

    [Fact]
    public async Task Wrong_keys_are_no_verdict_on_the_store()
    {
        (int exit, string output) =
            await RunAsync(["--endpoint", store.Ambry.Endpoint], Keys with { SecretKey = "wrong" }, default);

        exit.ShouldBe(3, output);
        output.ShouldContain("SignatureDoesNotMatch");
    }

    [Theory]
    [InlineData("--duration 1h", "needs --continuous")]
    [InlineData("--continuous --duration soon", "such as 90s")]
    [InlineData("--rate 0", "at least 1")]
    [InlineData("--older-than 1h", "needs --remove-leftovers")]
    public async Task Wrong_options_are_usage_errors(string options, string cause)
    {
        (int exit, string output) =
            await RunAsync(["--endpoint", store.Ambry.Endpoint, .. options.Split(' ')], Keys, default);

        exit.ShouldBe(2, output);
        output.ShouldContain(cause);
    }

    /// <summary>Two names of one request have the same route.</summary>
    private static string RouteOf(S3Operation row) =>
        $"{row.Method} {row.Level} {row.Selector} {string.Join('&', row.Refinements)} {row.Header}";

    private static async Task<(int Exit, string Output)> RunAsync(string[] words, S3Keys keys, CancellationToken token)
    {
        using StringWriter output = new(), error = new();
        var streams = new ControlStreams(output, error, false, TimeProvider.System)
        {
            ReadVariable = name => name switch
            {
                "AWS_ACCESS_KEY_ID" => keys.AccessKey,
                "AWS_SECRET_ACCESS_KEY" => keys.SecretKey,
                _ => null,
            },
        };
        int exit = await ControlLine.RunAsync(["canary", .. words], streams, token);
        return (exit, words.Contains("--json") ? $"{output}" : $"{error}{output}");
    }

    private static async Task<JsonElement> RunAsync(int expected, string url, params string[] words)
    {
        (int exit, string output) = await RunAsync(["--endpoint", url, "--json", .. words], Keys, default);
        exit.ShouldBe(expected, output);
        return JsonElement.Parse(output);
    }

    private async Task ShouldLeaveNothingAsync()
    {
        (await store.Client.ListBucketsAsync(default)).Select(bucket => bucket.Name).ShouldBe([Bystander]);
        (await store.Client.SendAsync(new(HttpMethod.Get, $"{Bystander}/kept"), default)).ShouldBe([42]);
    }

    /// <summary>A server with one bucket that is not the canary's.</summary>
    public sealed class Store : IAsyncLifetime
    {
        public AmbryProcess Ambry { get; } = new();

        public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

        public S3Client Client => new(Http, new(Ambry.Endpoint), Keys, TimeProvider.System);

        public async Task InitializeAsync()
        {
            await Ambry.StartAsync();
            await Client.SendAsync(new(HttpMethod.Put, Bystander), default);
            await Client.SendAsync(new(HttpMethod.Put, $"{Bystander}/kept") { Body = new byte[] { 42 } }, default);
        }

        public async Task DisposeAsync()
        {
            Http.Dispose();
            await Ambry.DisposeAsync();
        }
    }
}
