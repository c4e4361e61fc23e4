using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;
using Ambry.Control.Access;
using Ambry.S3.Client;

namespace Ambry.Control.Canary;

/// <summary>`ambryctl canary`: compares the answers of one gateway with a model; see docs/canary.md.</summary>
internal static class CanaryCommand
{
    public const string Name = "canary";

    /// <summary>How long a signal waits for the request in flight and for the removal of the bucket.</summary>
    public static readonly TimeSpan TerminationLimit = TimeSpan.FromMinutes(2);

    private const int ContinuousRate = 5;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private static readonly Option<string> Endpoint =
        new("--endpoint") { Description = "The S3 address of the gateway.", HelpName = "URL", Required = true };

    private static readonly Option<int?> Seed =
        new("--seed") { Description = "Repeat the round that had this seed.", HelpName = "N" };

    private static readonly Option<bool> Continuous =
        new("--continuous") { Description = "Run rounds until a failure, a signal or the end of --duration." };

    private static readonly Option<string> Duration =
        new("--duration") { Description = "End a continuous run after this time, such as 90s or 1h.", HelpName = "D" };

    private static readonly Option<int?> Rate = new("--rate")
    {
        Description = $"At most this many requests a second. Default: {ContinuousRate} if continuous, else no limit.",
        HelpName = "N",
    };

    private static readonly Option<bool> Leftovers =
        new("--remove-leftovers") { Description = "Only remove the buckets that killed runs have left." };

    private static readonly Option<string> OlderThan = new("--older-than")
    {
        Description = "The least age of a leftover. The default, 1h, spares the buckets of running canaries.",
        HelpName = "D",
    };

    private static readonly Option<bool> Insecure =
        new("--insecure") { Description = "Accept any TLS certificate. --ca names a private authority instead." };

    [TopLevelVerb(Name)]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            Name,
            "Test a store's S3 answers, with the keys of the AWS variables. "
            + "Exit 0 on a pass, 1 on a wrong answer, 3 if the check cannot run.")
        {
            Endpoint, Seed, Continuous, Duration, Rate, Leftovers, OlderThan, Insecure,
        };
        command.SetAction((parsed, token) => RunAsync(parsed, io, token));
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, ControlStreams io, CancellationToken token)
    {
        CheckOptions(parsed);
        Uri endpoint = ReadEndpoint(parsed);
        S3Keys keys = ReadKeys(io);
        TimeSpan? duration = ReadDuration(parsed, Duration), age = ReadDuration(parsed, OlderThan);
        int? rate = parsed.GetValue(Rate) ?? (parsed.GetValue(Continuous) ? ContinuousRate : null);
        using HttpClient http = CreateClient(parsed);
        using var end = new CancellationTokenSource(duration ?? Timeout.InfiniteTimeSpan, io.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, end.Token);
        var session = new CanarySession(
            new S3Client(http, endpoint, keys, io.Time),
            new S3Client(http, endpoint, keys: null, io.Time),
            Variable(io, "AWS_REGION") ?? Variable(io, "AWS_DEFAULT_REGION"),
            rate is null ? TimeSpan.Zero : TimeSpan.FromSeconds(1.0 / rate.Value),
            io.Time)
        {
            Stop = token,
        };
        var buckets = new CanaryBuckets(session);
        var run = new CanaryRun(session, buckets);
        var report = new CanaryReport(io, session, buckets, run);
        if (parsed.GetValue(Leftovers))
        {
            await RemoveLeftoversAsync(io, buckets, run, age ?? TimeSpan.FromHours(1));
            return await report.PrintAsync(seed: null, token.IsCancellationRequested);
        }

        int seed = parsed.GetValue(Seed) ?? RandomNumberGenerator.GetInt32(1_000_000_000);
        io.Error.WriteLine($"Checking {endpoint} with seed {seed}.");
        await using (io.Time.CreateTimer(
            _ => io.Error.WriteLine($"{Formats.Time(io.Time.GetUtcNow())} {report.Totals}"),
            null,
            ProgressInterval,
            ProgressInterval))
        {
            // The first round outlasts --duration, so that a pass always covers every operation.
            while (await run.RunRoundAsync(seed) && parsed.GetValue(Continuous) && !stop.IsCancellationRequested)
            {
                (session.Stop, seed) = (stop.Token, unchecked(seed + 1));
            }
        }

        // A signal is the regular end of a continuous run that has no duration.
        bool endsBySignal = parsed.GetValue(Continuous) && duration is null;
        return await report.PrintAsync(seed, run.Rounds == 0 || (token.IsCancellationRequested && !endsBySignal));
    }

    private static async Task RemoveLeftoversAsync(
        ControlStreams io, CanaryBuckets buckets, CanaryRun run, TimeSpan age)
    {
        List<string> young = [], adopted = [];
        await run.AttemptAsync(async () =>
        {
            young = await buckets.AdoptLeftoversAsync(age);
            adopted = [.. buckets.Owned];
        });
        string[] removed = [.. adopted.Except(buckets.Owned)];
        io.Result.Append("removed", removed);
        io.Result.Append("kept", young);
        await io.Output.WriteLineAsync(
            $"Buckets removed: {removed.Length}. Kept, because they are younger than {OlderThan.Name}: {young.Count}.");
    }

    private static void CheckOptions(ParseResult parsed)
    {
        bool isContinuous = parsed.GetValue(Continuous), removes = parsed.GetValue(Leftovers);
        string? error =
            parsed.GetValue(Rate) is < 1 ? "--rate must be at least 1."
            : parsed.GetValue(Duration) is not null && !isContinuous ? "--duration needs --continuous."
            : parsed.GetValue(OlderThan) is not null && !removes ? "--older-than needs --remove-leftovers."
            : removes && isContinuous ? "Give either --remove-leftovers or --continuous."
            : null;
        if (error is not null)
        {
            throw new UsageException(error);
        }
    }

    private static Uri ReadEndpoint(ParseResult parsed) =>
        Uri.TryCreate(parsed.GetValue(Endpoint), UriKind.Absolute, out Uri? url)
        && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" }
            ? url
            : throw new UsageException("--endpoint must be http://HOST:PORT or https://HOST:PORT.");

    private static S3Keys ReadKeys(ControlStreams io) =>
        Variable(io, "AWS_ACCESS_KEY_ID") is { } access && Variable(io, "AWS_SECRET_ACCESS_KEY") is { } secret
            ? new S3Keys(access, secret, Variable(io, "AWS_SESSION_TOKEN"))
            : throw new UsageException("Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");

    private static string? Variable(ControlStreams io, string name) =>
        io.ReadVariable(name) is { Length: > 0 } value ? value : null;

    private static TimeSpan? ReadDuration(ParseResult parsed, Option<string> option)
    {
        if (parsed.GetValue(option) is not { } text)
        {
            return null;
        }

        long unit = text.LastOrDefault() switch { 's' => 1, 'm' => 60, 'h' => 3600, 'd' => 86_400, _ => 0 };

        // A timer takes no more than 49 days.
        return unit > 0 && int.TryParse(text[..^1], NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            && count * unit <= 49 * 86_400
                ? TimeSpan.FromSeconds(count * unit)
                : throw new UsageException($"{option.Name} must be a time such as 90s, 30m, 1h or 7d, up to 49d.");
    }

    private static HttpClient CreateClient(ParseResult parsed)
    {
        // No proxy and no redirect: the answers must be those of the chosen gateway.
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            MaxResponseDrainSize = 0,
            SslOptions = AdminLink.Of(parsed, bearer: null, []).ToSslOptions(),
        };
        if (parsed.GetValue(Insecure))
        {
            handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        }

        return new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }
}
