using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Formats;

/// <summary>surface.txt lists exactly the names that programs can rely on, so no release loses one unnoticed.</summary>
public sealed class SurfaceTests
{
    private const string AddVariable = "AMBRY_ADD_SURFACE";
    private const string Gone = "Programs rely on these items. Restore them; a renamed item keeps its old name too.";

    [Fact]
    public void No_listed_item_is_gone() =>
        Surface.ReadListed().Except(Listed("series")).Except(Surface.FindDeclared()).ShouldBeEmpty(Gone);

    [Fact]
    public void Every_declared_item_is_listed()
    {
        List<string> declared = Surface.FindDeclared();
        if (Environment.GetEnvironmentVariable(AddVariable) == "1")
        {
            Surface.Add(declared);
        }

        declared.Except(Surface.ReadListed()).ShouldBeEmpty(
            $"Add these lines to {Surface.FileName}, or run this test with {AddVariable}=1, which adds them. "
            + "Check the names first: every later release must keep them.");
    }

    [Fact]
    public async Task No_route_or_exported_series_is_gone()
    {
        await using var ambry = new AmbryProcess();

        // The series of backups appear with the worker's second run.
        await ambry.StartAsync("--metadata-backup-interval", "1s");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var present = new List<string>();

        // No route has the method PATCH, so the answer lists the methods of the path, and nothing changes.
        foreach (string path in Listed("route").Select(line => line.Split(' ')[2]).Distinct())
        {
            using var answer = await http.PatchAsync(ambry.AdminEndpoint + path.Replace('*', '0'), null);
            present.AddRange(answer.Content.Headers.Allow.Select(method => $"route {method} {path}"));
        }

        Listed("route").Except(present).ShouldBeEmpty(Gone);
        (await FindMissingSeriesAsync(http, ambry.AdminEndpoint)).ShouldBeEmpty(Gone);
    }

    /// <summary>Waits for the workers that create their instruments after the start.</summary>
    private static async Task<List<string>> FindMissingSeriesAsync(HttpClient http, string admin)
    {
        List<string> missing = [.. Listed("series")];
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        do
        {
            string metrics = await http.GetStringAsync(admin + "/metrics");
            missing.RemoveAll(line => metrics.Contains($"# TYPE {line.Split(' ')[1]} ", StringComparison.Ordinal));
        }
        while (missing.Count > 0 && !limit.IsCancellationRequested && await timer.WaitForNextTickAsync());

        return missing;
    }

    private static IEnumerable<string> Listed(string kind) =>
        Surface.ReadListed().Where(line => line.StartsWith(kind + ' ', StringComparison.Ordinal));
}
