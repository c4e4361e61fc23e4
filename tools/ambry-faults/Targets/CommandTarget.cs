using System.Diagnostics;
using Ambry.Faults.Load;
using Ambry.Faults.Plans;

namespace Ambry.Faults.Targets;

/// <summary>
/// An external cluster. User-supplied shell commands begin and end each fault, with this program's environment.
/// </summary>
internal sealed class CommandTarget(ClusterFile file, S3Endpoint s3) : IFaultTarget
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    public IReadOnlyList<S3Endpoint> Gateways => [s3];

    public IReadOnlyList<TargetNode> Nodes => [.. file.Nodes.Select(node => node.Target)];

    public Task BeginAsync(FaultKind kind, string node, CancellationToken token) =>
        RunAsync(Find(kind, node).Begin, token);

    public Task EndAsync(FaultKind kind, string node, CancellationToken token) =>
        RunAsync(Find(kind, node).End, token);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private FaultCommands Find(FaultKind kind, string name) =>
        file.Nodes.Single(node => node.Target.Name == name).Commands[kind];

    private static async Task RunAsync(string command, CancellationToken token)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", command]) { RedirectStandardError = true };
        using Process shell = Process.Start(start)!;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(Limit);
        try
        {
            string reply = await shell.StandardError.ReadToEndAsync(limit.Token);
            await shell.WaitForExitAsync(limit.Token);
            if (shell.ExitCode != 0)
            {
                throw new FaultException($"'{command}' ended with {shell.ExitCode}: {reply.Trim()}");
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            shell.Kill(entireProcessTree: true);
            throw new FaultException($"'{command}' has not ended after {Limit}.");
        }
    }
}
