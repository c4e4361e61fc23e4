using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>Puts servers under the same load, each in turn, round after round.</summary>
internal static class S3Loads
{
    /// <summary>Runs a load, stores its rows in the context, and returns them in server order.</summary>
    public static async Task<IReadOnlyList<LoadRow>> RunAsync(
        S3Context context,
        LoadShape load,
        IReadOnlyList<Ask> asks,
        CancellationToken token,
        params Subject[] subjects)
    {
        string folder = context.NewFolder("load");
        LoadRow[] rows = [.. subjects.Select(subject => new LoadRow(load.Name, subject.Name, load.Connections))];
        for (int round = 0; round < context.Rounds; round++)
        {
            for (int i = 0; i < subjects.Length; i++)
            {
                // A server that does not sync would leave its writes to the next one's round.
                if (load.BodyBytes > 0 && subjects.Length > 1)
                {
                    await Tools.SyncAsync(token);
                }

                rows[i].Samples.Add(await RunAsync(context, subjects[i], load, asks, folder, token));
            }
        }

        Directory.Delete(folder, recursive: true);
        Array.ForEach(rows, row => Console.Error.WriteLine("  " + row));
        context.Loads.AddRange(rows);
        return rows;
    }

    /// <summary>Deterministic, incompressible bytes.</summary>
    public static byte[] Content(int bytes)
    {
        byte[] content = new byte[bytes];
        new Random(1).NextBytes(content);
        return content;
    }

    private static async Task<LoadSample> RunAsync(
        S3Context context,
        Subject subject,
        LoadShape load,
        IReadOnlyList<Ask> asks,
        string folder,
        CancellationToken token)
    {
        string targets = Path.Combine(folder, "targets");
        byte[] content = Content(load.BodyBytes);
        var sdk = subject.SdkUser is { } user ? new SdkRequests(user, content) : null;
        await File.WriteAllBytesAsync(BodyOf(folder), sdk?.Body ?? content, token);
        await File.WriteAllLinesAsync(targets, asks.Select(ask => Line(subject, sdk, ask)), token);
        using var admin = subject.Admin is { } endpoint ? new NodeAdmin(endpoint) : null;
        double allocated = await AllocatedAsync(admin, token);
        var before = ProcessUse.Of(subject.ProcessId);
        double nodesBefore = MicrosecondsOf(subject.Nodes);
        var result = await Wrk.RunAsync(
            subject.Endpoint, targets, BodyOf(folder), load.Connections, context.Length, token);
        var after = ProcessUse.Of(subject.ProcessId);
        long requests = Math.Max(1, result.Requests);
        return new LoadSample(
            result,
            (after.Processor - before.Processor).TotalMicroseconds / requests,
            (await AllocatedAsync(admin, token) - allocated) / requests,
            after.ResidentMebibytes,
            (MicrosecondsOf(subject.Nodes) - nodesBefore) / requests);
    }

    private static double MicrosecondsOf(IEnumerable<int> processes) =>
        processes.Sum(process => ProcessUse.Of(process).Processor.TotalMicroseconds);

    private static async Task<double> AllocatedAsync(NodeAdmin? admin, CancellationToken token) =>
        admin is null ? 0 : (await admin.ReadAsync(token)).AllocatedBytes;

    private static string BodyOf(string folder) => Path.Combine(folder, "body");

    private static string Line(Subject subject, SdkRequests? sdk, Ask ask)
    {
        string unsigned = ask.Query.Length == 0 ? ask.Path : $"{ask.Path}?{ask.Query}";
        return sdk is null
            ? $"{ask.Method} {subject.Signer?.Sign(ask.Method, ask.Path, ask.Query) ?? unsigned}"
            : string.Join('\t', [$"{ask.Method} {unsigned}", .. sdk.HeadersOf(ask)]);
    }
}

/// <summary>A load without its requests.</summary>
/// <param name="BodyBytes">The body size of each PUT.</param>
internal sealed record LoadShape(string Name, int Connections, int BodyBytes = 0);
