using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Serving;

namespace Ambry.Integration.Tests.Support;

/// <summary>
/// The whole server inside the test's process, where its code is compiled only once. It starts once.
/// </summary>
public sealed class InProcessServer(string? dataFolder = null) : TestServer(dataFolder)
{
    private readonly CancellationTokenSource _stop = new();
    private Task _serving = Task.CompletedTask;

    internal ServerNode Node { get; private set; } = null!;

    public override async Task StartAsync(params string[] moreWords)
    {
        var (parsed, error) = CommandLine.Parse([.. DevWords, .. moreWords]);
        error.ShouldBeNull();
        Variables.TryAdd("AMBRY_ACCESS_KEY", AccessKey);
        Variables.TryAdd("AMBRY_SECRET_KEY", SecretKey);
        SettingsReader settings = await ServerStart.ReadAsync(ServerMode.Dev, parsed, Variables, _stop.Token);
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var server = new ServerProcess(ServerOptionsReader.Read(settings).Require())
        {
            IsOwn = OwnInstruments.Claim(),
            OnReady = (node, _) =>
            {
                Node = node;
                ready.SetResult();
                return Task.CompletedTask;
            },
        };

        // The server's loops must not run on the few threads of the test framework.
        _serving = Task.Run(() => server.ServeAsync(_stop.Token));
        await Task.WhenAny(ready.Task, _serving).Unwrap().WaitAsync(Poll.Limit);
    }

    protected override async Task EndAsync()
    {
        await _stop.CancelAsync();
        await _serving.WaitAsync(Poll.Limit);
    }
}
