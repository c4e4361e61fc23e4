using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>
/// Compares signed GETs of objects in the page cache with nginx serving the same bytes from files without verification.
/// </summary>
internal sealed class GetCase : IS3Case
{
    private static readonly Size[] Sizes =
    [
        new("4 KiB", 4 << 10, 1000, [1, 32, 256], 0.5),
        new("64 KiB", 64 << 10, 200, [32], null),
        new("1 MiB", 1 << 20, 50, [32], 0.7),
        new("64 MiB", 64 << 20, 2, [4], 0.7),
    ];

    public string Name => "get";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var node = await context.StartAsync(Name, token);
        await using var nginx = await Nginx.TryStartAsync(context.NewFolder("nginx"), token);
        if (nginx is null)
        {
            context.Report.Note("nginx is not installed: GET is shown without a ratio.");
        }

        foreach (var size in Sizes)
        {
            byte[] content = S3Loads.Content(size.Bytes);
            string[] paths = [.. Enumerable.Range(0, size.Objects).Select(number => Names.Of(size.Folder, number))];
            await Filling.PutAsync(node.Target, paths, content, token);
            await (nginx?.WriteAsync(paths, content, token) ?? Task.CompletedTask);
            foreach (int connections in size.Connections)
            {
                await MeasureAsync(context, size, connections, node, nginx, token);
            }
        }
    }

    private async Task MeasureAsync(
        S3Context context, Size size, int connections, SingleNode node, Nginx? nginx, CancellationToken token)
    {
        var load = new LoadShape($"GET {size.Name}", connections);
        var asks = Names.Ask("GET", size.Folder, size.Objects);
        Subject[] floor = nginx is null ? [] : [nginx.Subject];
        var rows = await S3Loads.RunAsync(context, load, asks, token, [context.Measured(node), .. floor]);
        if (nginx is not null)
        {
            var ratios = Comparison.Ratios(rows[0], rows[1]);
            Target? target = size.Target is { } least && connections > 1 && connections < 256
                ? Target.Above(least)
                : null;
            context.Report.Add(Name, $"{load.Name}, {connections} connections / nginx", "×", ratios, target);
        }
    }

    private sealed record Size(string Name, int Bytes, int Objects, int[] Connections, double? Target)
    {
        public string Folder { get; } = Name.Replace(" ", "", StringComparison.Ordinal);
    }
}
