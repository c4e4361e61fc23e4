using System.Net.Sockets;
using System.Text;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Support;
using Ambry.Log;
using Ambry.Node.MetadataStore;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.SystemTests.Host;

public sealed class ServiceManagerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-notify-").FullName;
    private readonly Socket _manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

    public void Dispose()
    {
        _manager.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task S3_is_served_when_ready_arrives_and_the_drain_reports_stopping()
    {
        string address = Path.Combine(_folder, "notify");
        _manager.Bind(new UnixDomainSocketEndPoint(address));
        await using var ambry = new AmbryProcess { Variables = { ["NOTIFY_SOCKET"] = address } };
        using var s3 = AmbryFixture.Connect(ambry);
        Task started = ambry.StartAsync("--segment-size", "8MiB");

        (await ReceiveAsync()).ShouldBe("READY=1");
        await s3.PutBucketAsync("first");

        await started;
        (await ambry.TerminateAsync()).ShouldBe(0);
        (await ReceiveAsync()).ShouldBe("STOPPING=1");
    }

    [Fact]
    public async Task A_gateway_that_still_waits_for_its_metadata_store_is_never_reported_ready()
    {
        _manager.Bind(new UnixDomainSocketEndPoint($"\0{_folder}"));
        var setup = new ProcessMetadataSetup(
            null, DurabilityMode.Group, true, new RandomIdSource(), TimeProvider.System, new NullLoggerFactory(), null);
        var unopened = new ProcessMetadata(DevDefaults.For(_folder).MetadataStore, setup);
        await using var gateway = new LateGateway(
            unopened.StoreAsync, (_, _) => null!, setup.Workers, NullLogger.Instance);
        using var stop = new CancellationTokenSource();

        var reports = ServiceManager.ReportUntilStopAsync(_ => $"@{_folder}", gateway, NullLogger.Instance, stop.Token);
        await stop.CancelAsync();
        await reports;

        (await ReceiveAsync()).ShouldBe("STOPPING=1");
    }

    [Fact]
    public async Task A_start_extends_its_timeout_only_after_it_has_read_from_a_disk()
    {
        _manager.Bind(new UnixDomainSocketEndPoint($"\0{_folder}"));
        var time = new FakeTimeProvider();
        using var disk = new FileDisk(_folder, new FileDiskOptions { OpenFilesMax = 1 });

        await ServiceManager.ExtendWhileReadingAsync(OpenAsync, _ => $"@{_folder}", time, NullLogger.Instance);

        async Task<bool> OpenAsync(Func<IFolderDisk, IFolderDisk> watch)
        {
            using IDiskFile file = watch(disk).Open("read", create: true);
            time.Advance(TimeSpan.FromMinutes(5));
            _manager.Available.ShouldBe(0);

            // The second file closes the first, so the page cache cannot answer the read.
            using IDiskFile other = disk.Open("other", create: true);
            await file.ReadAsync(0, new byte[1], default);
            time.Advance(TimeSpan.FromMinutes(5));
            (await ReceiveAsync()).ShouldBe("EXTEND_TIMEOUT_USEC=1800000000");
            return true;
        }
    }

    [Fact]
    public Task A_missing_socket_does_not_end_the_process() => Should.NotThrowAsync(() =>
        ServiceManager.ReportUntilStopAsync(
            _ => Path.Combine(_folder, "missing"), null, NullLogger.Instance, new CancellationToken(canceled: true)));

    private async Task<string> ReceiveAsync()
    {
        byte[] buffer = new byte[64];
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        return Encoding.ASCII.GetString(buffer, 0, await _manager.ReceiveAsync(buffer, limit.Token));
    }
}
