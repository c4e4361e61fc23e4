using System.Net;
using System.Net.Sockets;
using System.Text;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Feed;

/// <summary>Leads to a store on the loopback address, and changes its answers. Each must come in one piece.</summary>
internal sealed class DestinationRelay : IDisposable
{
    private const string Fault = "HTTP/1.1 500 Lost\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public DestinationRelay(TestServer store)
    {
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = RelayAsync(await _listener.AcceptTcpClientAsync(), new Uri(store.Endpoint).Port);
            }
        });
    }

    public string Endpoint => $"http://{_listener.LocalEndpoint}";

    /// <summary>As at AWS, where a copy does not show that it is a replica.</summary>
    public bool HidesStatus { get; set; }

    /// <summary>Whether the answer to a request, which has had its effect, becomes an error.</summary>
    public Func<bool> LosesAnswer { get; set; } = () => false;

    public void Dispose() => _listener.Dispose();

    private async Task RelayAsync(TcpClient accepted, int port)
    {
        using TcpClient near = accepted, far = new() { NoDelay = true };
        near.NoDelay = true;
        await far.ConnectAsync(IPAddress.Loopback, port);
        await Task.WhenAny(near.GetStream().CopyToAsync(far.GetStream()), AnswerAsync());

        async Task AnswerAsync()
        {
            byte[] buffer = new byte[64 * 1024];
            for (int count; (count = await far.GetStream().ReadAsync(buffer)) > 0;)
            {
                string text = Encoding.Latin1.GetString(buffer, 0, count);
                text = text.StartsWith("HTTP/", StringComparison.Ordinal) && LosesAnswer() ? Fault
                    : HidesStatus ? text.Replace("x-amz-replication-status", "x-other", StringComparison.Ordinal)
                    : text;
                await near.GetStream().WriteAsync(Encoding.Latin1.GetBytes(text));
            }
        }
    }
}
