using Ambry.Bench.Engine;
using Ambry.Bench.S3;

namespace Ambry.Bench.DiskSets;

/// <summary>Four folders beside MinIO on four, both with 2+2; then the same reads with a dead folder.</summary>
internal sealed class LoadsCase : IS3Case
{
    private static readonly ObjectSet Read = Comparison.Stored.Single(set => set.Bytes == 1 << 20);

    private static readonly ComparedLoad Gets =
        new(new LoadShape($"GET {Read.Size}", Read.Connections), Names.Ask("GET", Read.Folder, Read.Count));

    public string Name => "loads";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        await using var ambry = new FolderSet("ambry", context.Binary, context.NewFolder("ambry"));
        await FillAsync(ambry, token);
        await Comparison.OptimizeAsync(context, Gets, ambry.Subject, token);
        await CompareWithDeadFolderAsync(context, ambry, token);
        if (!Tools.IsInstalled("minio"))
        {
            context.Report.Note("MinIO is left out: `minio` is not in PATH.");
            return;
        }

        await using var minio = new FolderSet("MinIO", "minio", context.NewFolder("minio"));
        await FillAsync(minio, token);
        await CompareAsync(context, Gets, ambry, minio, 1.0, token);
        await Comparison.OptimizeAsync(context, Comparison.SmallPuts, ambry.Subject, token);
        await CompareAsync(context, Comparison.SmallPuts, ambry, minio, 2.0, token);
        await CompareAsync(context, Comparison.MiddlePuts, ambry, minio, 1.5, token);
    }

    private static async Task FillAsync(FolderSet store, CancellationToken token)
    {
        await store.CreateAsync(token);
        await Filling.PutAsync(store.Target, Read.Paths, S3Loads.Content(Read.Bytes), token, connections: 4);
        await Tools.SyncAsync(token);
    }

    /// <summary>A missing folder is a dead disk. An empty folder would be refilled.</summary>
    private async Task CompareWithDeadFolderAsync(S3Context context, FolderSet healthy, CancellationToken token)
    {
        await using var degraded = new FolderSet("ambry, one disk dead", context.Binary, context.NewFolder("dead"));
        await FillAsync(degraded, token);
        await degraded.DisposeAsync();
        Directory.Delete(degraded.FolderOf(1), recursive: true);
        await degraded.RestartAsync(token);
        await Comparison.OptimizeAsync(context, Gets, degraded.Subject, token);
        await CompareAsync(context, Gets, degraded, healthy, 0.6, token);
    }

    private async Task CompareAsync(
        S3Context context, ComparedLoad load, FolderSet store, FolderSet other, double target, CancellationToken token)
    {
        var rows = await Comparison.RunAsync(context, load, [store.Subject, other.Subject], token);
        context.Report.Add(
            Name,
            $"{load.Shape.Name}: {rows[0].Server} / {rows[1].Server}",
            "×",
            Comparison.Ratios(rows[0], rows[1]),
            Target.Above(target));
    }
}
