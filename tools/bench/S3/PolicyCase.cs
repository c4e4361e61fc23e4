using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Compares signed GETs of 4 KiB with a bucket policy of twenty statements and without one, on the same process and
/// objects. The order alternates from pair to pair, so that drift cancels out.
/// </summary>
internal sealed class PolicyCase : IS3Case
{
    private const int Objects = 1000;
    private const int Connections = 32;

    public string Name => "policy";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var node = await context.StartAsync(Name, token);
        string[] paths = [.. Enumerable.Range(0, Objects).Select(number => Names.Of(Name, number))];
        await Filling.PutAsync(node.Target, paths, S3Loads.Content(4 << 10), token);
        var length = TimeSpan.FromSeconds(Math.Max(1, (int)context.Length.TotalSeconds / 2));
        var once = context with { Rounds = 1, Length = length };
        int count = context.Rounds == 1 ? 1 : 4 * context.Rounds;
        var pairs = new List<(LoadSample With, LoadSample Without)>();
        for (int pair = 0; pair <= count; pair++)
        {
            bool isPolicyFirst = pair % 2 == 0;
            var first = await MeasureAsync(once, node, isPolicyFirst, token);
            var second = await MeasureAsync(once, node, !isPolicyFirst, token);
            pairs.Add(isPolicyFirst ? (first, second) : (second, first));
        }

        // The first pair warms up the process.
        var ratios = pairs.Skip(1).Select(pair => pair.With.Result.PerSecond / pair.Without.Result.PerSecond);
        context.Report.Add(Name, "GET 4 KiB, 20 statements / no policy", "×", ratios, Target.Above(0.95));
    }

    /// <summary>All statements name the action. Four also match the resource, so their conditions are tested.</summary>
    private static string Policy()
    {
        string[] statements =
        [
            .. Enumerable.Range(0, 16).Select(team => Statement("Allow", $"team-{team}/*", "")),
            Statement("Allow", "*", """ "IpAddress": {"aws:SourceIp": ["10.0.0.0/8", "127.0.0.0/8"]} """),
            Statement("Deny", "*", """ "StringLike": {"aws:Referer": "https://*.example/*"} """),
            Statement("Deny", "*", """ "StringEquals": {"s3:signatureversion": "AWS"} """),
            Statement("Allow", "*", """ "Bool": {"aws:SecureTransport": true} """),
        ];
        return $$"""{"Version": "2012-10-17", "Statement": [{{string.Join(',', statements)}}]}""";
    }

    private static string Statement(string effect, string keys, string condition) => $$"""
        {"Effect": "{{effect}}", "Principal": "*", "Action": ["s3:GetObject", "s3:PutObject"],
         "Resource": "arn:aws:s3:::{{S3Context.Bucket}}/{{keys}}", "Condition": { {{condition}} } }
        """;

    private async Task<LoadSample> MeasureAsync(
        S3Context context, SingleNode node, bool hasPolicy, CancellationToken token)
    {
        await Buckets.SetPolicyAsync(node.Target, S3Context.Bucket, hasPolicy ? Policy() : null, token);
        var load = new LoadShape($"GET 4 KiB, {(hasPolicy ? "20 statements" : "no policy")}", Connections);
        var asks = Names.Ask("GET", Name, Objects);
        return (await S3Loads.RunAsync(context, load, asks, token, context.Measured(node)))[0].Samples[0];
    }
}
