using Amazon.S3;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Sites;

namespace Ambry.Integration.Tests.Sites;

/// <summary>A server with a site listener and a key ring of its own, inside the test's process.</summary>
internal sealed class SiteServer : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("ambry-site-");
    private readonly ListenAddress _s3 = new("127.0.0.1", FreePorts.Next());
    private readonly ListenAddress _site = new("127.0.0.1", FreePorts.Next());
    private TestNode? _running;

    /// <summary>More than one makes a disk set.</summary>
    public int DiskCount { get; init; } = 1;

    public ServerNode Node => _running!.Node;

    public SiteNode Site => Node.Sites!;

    public ISystemSettings Settings => Node.MetadataStore.Settings!;

    public string Address => $"127.0.0.1:{_site.Port}";

    public string S3Url => _s3.Url;

    public static Task UntilAsync(Func<Task<bool>> holds, string failure) =>
        Poll.UntilAsync(holds, TimeSpan.FromSeconds(60), failure);

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public AmazonS3Client Connect(string? accessKey = null, string? secretKey = null) =>
        _running!.Connect(accessKey, secretKey);

    public Task StartAsync(Action<SettingsReader>? change = null)
    {
        string[] disks = [.. Enumerable.Range(1, DiskCount).Select(number => PathOf($"disk{number}"))];
        _running = new TestNode(DevDefaults.For(disks[0], settings =>
        {
            settings.SetDefault(ModeSettings.Variables, _ => null);
            settings.SetDefault(S3Settings.Listen, _s3);
            settings.SetDefault(SiteSettings.ListenKey, _site);
            settings.SetDefault(ServerSettings.SegmentSize, 8 << 20);
            if (DiskCount > 1)
            {
                settings.SetDefault(ModeSettings.Folders, disks);
            }

            change?.Invoke(settings);
        }));
        return _running.StartAsync();
    }

    public Task StopAsync() => _running?.StopAsync() ?? Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Delete(recursive: true);
    }
}
