using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>The cost of SSE-S3: alternates the same loads on buckets with and without default encryption.</summary>
internal sealed class EncryptionCase : IS3Case
{
    private const int Connections = 32;
    private const int Bytes = 1 << 20;
    private const int Objects = 50;

    public string Name => "encryption";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var plain = await context.StartAsync("unencrypted", token);
        await using var encrypted = await context.StartAsync("encrypted", token);
        await Buckets.EncryptAsync(encrypted.Target, S3Context.Bucket, token);
        var paths = Names.Ask("GET", Name, Objects).Select(ask => ask.Path);
        await Filling.PutAsync(plain.Target, paths, S3Loads.Content(Bytes), token);
        await Filling.PutAsync(encrypted.Target, paths, S3Loads.Content(Bytes), token);
        foreach (string method in (string[])["GET", "PUT"])
        {
            var load = new ComparedLoad(
                new LoadShape($"{method} 1 MiB", Connections, method == "PUT" ? Bytes : 0),
                Names.Ask(method, Name, Objects));
            Subject[] subjects = [context.Measured(plain), context.Measured(encrypted) with { Name = "ambry, SSE-S3" }];
            await Comparison.OptimizeAsync(context, load, subjects[0], token);
            await Comparison.OptimizeAsync(context, load, subjects[1], token);
            var rows = await Comparison.RunAsync(context, load, subjects, token);
            var ratios = Comparison.Ratios(rows[1], rows[0]);
            context.Report.Add(Name, $"{method} 1 MiB, with SSE-S3 / without", "×", ratios, Target.Above(0.85));
        }
    }
}
