using Ambry.Bench.Cluster;

namespace Ambry.Bench.S3;

/// <summary>The cost of TLS on persistent connections: alternates the same loads with and without it.</summary>
internal sealed class TlsCase : IS3Case
{
    private const int Connections = 32;

    private static readonly Load[] Loads =
    [
        new("GET 4 KiB", "GET", 4 << 10, 1000),
        new("GET 1 MiB", "GET", 1 << 20, 50),
        new("PUT 4 KiB", "PUT", 4 << 10, 20_000),
    ];

    public string Name => "tls";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var plain = await context.StartAsync("plain", token);
        await FillAsync(plain.Target, token);
        await using var secure = await StartSecureAsync(context, token);
        var withTls = context.Measured(secure) with { Name = "ambry, TLS" };
        foreach (var load in Loads)
        {
            var rows = await S3Loads.RunAsync(
                context,
                new LoadShape(load.Name, Connections, load.Method == "PUT" ? load.Bytes : 0),
                load.Asks,
                token,
                context.Measured(plain),
                withTls);
            var ratios = rows[1].Samples.Zip(rows[0].Samples, (a, b) => a.Result.PerSecond / b.Result.PerSecond);
            context.Report.Add(Name, $"{load.Name}, {Connections} connections, with TLS / without", "×", ratios);
        }
    }

    /// <summary>
    /// Fills the store without TLS, so that only wrk, which accepts any certificate, has to trust this one.
    /// </summary>
    private static async Task<SingleNode> StartSecureAsync(S3Context context, CancellationToken token)
    {
        string folder = context.NewFolder("tls");
        await using (var filled = await SingleNode.StartAsync(context.Binary, folder, token))
        {
            await Buckets.CreateAsync(filled.Target, S3Context.Bucket, token);
            await FillAsync(filled.Target, token);
            await filled.StopAsync("TERM");
        }

        var (certificate, key) = await TestCertificate.WriteAsync(context.Folder, token);
        return await SingleNode.StartAsync(
            context.Binary, folder, token, SingleNode.CertificateOption, certificate, "--tls-key", key);
    }

    private static async Task FillAsync(S3Target target, CancellationToken token)
    {
        foreach (var load in Loads.Where(load => load.Method == "GET"))
        {
            await Filling.PutAsync(target, load.Asks.Select(ask => ask.Path), S3Loads.Content(load.Bytes), token);
        }
    }

    private sealed record Load(string Name, string Method, int Bytes, int Objects)
    {
        public IReadOnlyList<Ask> Asks { get; } =
            Names.Ask(Method, Name.Replace(" ", "", StringComparison.Ordinal), Objects);
    }
}
