using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Ambry.Bench.Cluster;

namespace Ambry.Bench.S3;

/// <summary>nginx serving a folder, as the machine's baseline. Uses its own configuration and port.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    private static readonly string[] Places = ["/usr/sbin/nginx", "/usr/local/sbin/nginx", "/usr/bin/nginx"];

    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(10);

    private readonly Process _process;
    private readonly string _root;

    private Nginx(Process process, string root, Uri endpoint)
    {
        _process = process;
        _root = root;
        Subject = new Subject("nginx", endpoint, process.Id, Signer: null);
    }

    public Subject Subject { get; }

    /// <summary>Null where it is not installed.</summary>
    public static async Task<Nginx?> TryStartAsync(string folder, CancellationToken token)
    {
        string? binary = Places.FirstOrDefault(File.Exists);
        if (binary is null)
        {
            return null;
        }

        string root = Directory.CreateDirectory(Path.Combine(folder, "root")).FullName;
        int port = LocalCluster.FreePort();
        string configuration = Path.Combine(folder, "nginx.conf");
        await File.WriteAllTextAsync(configuration, Configuration(folder, root, port), token);
        string errors = Path.Combine(folder, "error.log");
        var process = Process.Start(binary, ["-p", folder, "-c", configuration, "-e", errors]);
        var nginx = new Nginx(process, root, new Uri($"http://127.0.0.1:{port}"));
        try
        {
            await nginx.WaitAsync(port, token);
            return nginx;
        }
        catch
        {
            await nginx.DisposeAsync();
            throw;
        }
    }

    /// <summary>Writes the files that it serves under these paths.</summary>
    public async Task WriteAsync(IEnumerable<string> paths, byte[] content, CancellationToken token)
    {
        foreach (string path in paths)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_root + path)!);
            await File.WriteAllBytesAsync(_root + path, content, token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            string id = _process.Id.ToString(CultureInfo.InvariantCulture);
            using var kill = Process.Start("sh", ["-c", $"kill -TERM {id}"]);
            await kill.WaitForExitAsync();
        }

        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    // Started by root, the workers would otherwise run as `nobody`, which cannot read every folder.
    private static string Configuration(string folder, string root, int port) => $$"""
        {{(Environment.UserName == "root" ? "user root;" : "")}}
        daemon off;
        worker_processes auto;
        pid {{folder}}/nginx.pid;
        events { worker_connections 4096; }
        http {
          access_log off;
          sendfile on;
          tcp_nopush on;
          keepalive_requests 1000000000;
          default_type application/octet-stream;
          client_body_temp_path {{folder}}/body;
          proxy_temp_path {{folder}}/proxy;
          fastcgi_temp_path {{folder}}/fastcgi;
          uwsgi_temp_path {{folder}}/uwsgi;
          scgi_temp_path {{folder}}/scgi;
          server { listen 127.0.0.1:{{port}}; root {{root}}; }
        }
        """;

    private async Task WaitAsync(int port, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(StartMax);
        while (true)
        {
            try
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync("127.0.0.1", port, limit.Token);
                return;
            }
            catch (SocketException) when (!_process.HasExited)
            {
                await Task.Delay(20, limit.Token);
            }
        }
    }
}
