using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Access;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control;

/// <summary>Sends requests to one process's admin listener and prints its errors.</summary>
internal sealed class AdminTarget : IDisposable
{
    public const string DefaultAddress = "127.0.0.1:9001";

    public static readonly Option<string> Admin = new("--admin")
    {
        Description = "The server's admin listener; in a cluster, that of any machine.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => DefaultAddress,
    };

    private readonly ControlStreams _io;

    private AdminTarget(DataNodeId address, AdminClient client, ControlStreams io)
    {
        Address = address;
        Client = client;
        _io = io;
    }

    public DataNodeId Address { get; }

    public AdminClient Client { get; }

    /// <exception cref="UsageException">The address is invalid.</exception>
    public static AdminTarget Of(ParseResult parsed, ControlStreams io) => Of(parsed.GetValue(Admin)!, parsed, io);

    /// <exception cref="UsageException">The address is invalid.</exception>
    public static AdminTarget Of(string text, ParseResult parsed, ControlStreams io)
    {
        var faults = new Faults();
        DataNodeId? node = ClusterArguments.Node(AdminLink.Bare(text), "--admin", faults);
        faults.ThrowIfAny();
        DataNodeId address = node!.Value;
        return new AdminTarget(address, ClusterOptions.Client(parsed, text), io);
    }

    /// <summary>Runs an operation, and returns its response also as the server wrote it, for `--json`.</summary>
    /// <exception cref="IOException">It failed. The verb then ends with the cause and exit code 1.</exception>
    public async Task<(TResponse Value, string Text)> CallAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, TRequest request, CancellationToken token)
        where TRequest : class
        where TResponse : class
    {
        AdminAnswer answer = await Client.SendAsync(Address, operation, request, token);
        return (Read(operation, answer), answer.Text);
    }

    /// <summary>Runs an operation and prints its line.</summary>
    /// <inheritdoc cref="CallAsync"/>
    public async Task PrintAsync<TRequest>(
        AdminOperation<TRequest, TextLine> operation, TRequest request, CancellationToken token)
        where TRequest : class => _io.Output.WriteLine((await CallAsync(operation, request, token)).Text);

    /// <summary>Like <see cref="PrintAsync"/>, but a warning at the end of the line goes to standard error.</summary>
    /// <inheritdoc cref="CallAsync"/>
    public async Task ReportAsync<TRequest>(
        AdminOperation<TRequest, TextLine> operation, TRequest request, CancellationToken token)
        where TRequest : class
    {
        string[] parts = (await CallAsync(operation, request, token)).Text.Split("; warning: ", 2);
        _io.Output.WriteLine(parts[0]);
        _io.Result.Set("effect", parts[0]);
        if (parts is [_, var warning])
        {
            _io.Error.WriteLine($"warning: {warning}");
            _io.Result.Set("warning", warning);
        }
    }

    /// <summary>Returns the response in an answer, for a caller that had to see the status first.</summary>
    /// <inheritdoc cref="CallAsync"/>
    public TResponse Read<TRequest, TResponse>(AdminOperation<TRequest, TResponse> operation, AdminAnswer answer)
        where TRequest : class
        where TResponse : class => answer.IsSuccess
        ? answer.TryRead<TResponse>() ?? throw new IOException($"{Address}: its answer is no response to {operation}")
        : throw new IOException($"{Address}: {answer.Problem}");

    public Task FailAsync(string problem) => _io.Error.WriteLineAsync($"ambryctl: {Address}: {problem}");

    public void Dispose() => Client.Dispose();
}
