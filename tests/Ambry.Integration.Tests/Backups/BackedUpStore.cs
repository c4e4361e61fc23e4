using System.Reflection;
using System.Text;
using Amazon.S3;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Targets;
using Ambry.Integration.Tests.Support;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Integration.Tests.Backups;

/// <summary>A server with the backup "nas" in a folder. Its runner has small packs, and hooks for faults.</summary>
internal sealed class BackedUpStore : IAsyncDisposable
{
    public const string Bucket = "bucket";
    public const int PackBytes = 4096;

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-backed-up-").FullName;

    public BackedUpStore() => S3 = new(
        TestServer.AccessKey,
        TestServer.SecretKey,
        new AmazonS3Config { ServiceURL = Server.Endpoint, ForcePathStyle = true });

    public InProcessServer Server { get; } = new();

    public AmazonS3Client S3 { get; }

    public string Folder => $"{_root}/target";

    public string KeyFile => $"{_root}/backup.key";

    /// <summary>Runs before each call of the target, with the method's name and the path.</summary>
    public Func<string, string, Task> BeforeTarget { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Runs before a blob is opened. Any error but None is the answer.</summary>
    public Func<BlobId, Task<RouterError>> BeforeRead { get; set; } = _ => Task.FromResult(RouterError.None);

    public TimeSpan CheckpointPeriod { get; set; } = TimeSpan.FromMinutes(10);

    public BackupRunner Runner => Server.Node.FullBackups!.Runner;

    public static async Task<BackedUpStore> StartAsync(bool locks = false, params string[] words)
    {
        var store = new BackedUpStore();
        await store.Server.StartAsync(["--backup-folder", store.Folder, .. words]);
        await store.S3.PutBucketAsync(
            new Amazon.S3.Model.PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = locks });
        await store.ControlAsync($"backup add nas {store.Folder} --new-key {store.KeyFile} --every 0s", 0);
        return store;
    }

    /// <summary>A quarter of a pack, which names its key.</summary>
    public static string TextOf(string key) => key.PadRight(PackBytes / 4, '.');

    public async Task PutAsync(params IEnumerable<string> keys)
    {
        foreach (string key in keys)
        {
            await S3.PutObjectAsync(new() { BucketName = Bucket, Key = key, ContentBody = TextOf(key) });
        }
    }

    public Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(Server.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);

    public Task<string> AddAgainAsync(string flags, int exit) =>
        ControlAsync($"backup add nas {Folder} --key @{KeyFile} {flags}", exit);

    /// <summary>Stands for the week after a take-over.</summary>
    public async Task EndWaitAsync(string name) =>
        await Runner.Catalog.SettingOf(name).ChangeAsync(state => state with { SparedUntil = default }, default);

    public async Task<BackupState> StateAsync() => (await Runner.Catalog.FindAsync("nas", default))!;

    public BackupRunner CreateHookedRunner()
    {
        BackupServices real = Runner.Services;
        return new BackupRunner(real with
        {
            Router = Hook.Around(real.Router, BeforeRouterAsync),
            OpenTargetAsync = async (address, use, rate, token) => Hook.Around(
                await real.OpenTargetAsync(address, use, rate, token),
                (method, arguments, call) => BeforeTargetAsync(method, arguments, call)),
            CheckpointPeriod = CheckpointPeriod,
            Time = CheckpointPeriod == TimeSpan.Zero ? new HurriedTime() : real.Time,
            Tune = options => options with { PackBytes = PackBytes, PageRows = 8 },
        });
    }

    public async Task<RunReport> RunAsync(bool compacts = false)
    {
        BackupRunner runner = CreateHookedRunner();
        (LeaseOutcome outcome, RunReport? report) = await runner.RunAsync(new("nas") { Compacts = compacts }, default);
        outcome.ShouldBe(LeaseOutcome.Done);
        return report!;
    }

    /// <summary>Works on the target as a new machine would, with the key file alone.</summary>
    public async Task<T> OpenAsync<T>(Func<BackupRepository, Task<T>> work)
    {
        BackupKey.TryParse(await File.ReadAllTextAsync(KeyFile), out BackupKey? key, out _).ShouldBeTrue();
        using IBackupTarget target = await Runner.Services.OpenTargetAsync(new(Folder), TargetUse.Read, 0, default);
        return await work(new BackupRepository(target, key));
    }

    public Task<BackupManifest> ReadManifestAsync(string id) => OpenAsync(all => all.ReadManifestAsync(id, default));

    public Task<List<(BackupRow Row, string Text)>> ReadAsync(string id) => OpenAsync(async repository =>
    {
        await using BackupReader reader = repository.OpenReader(await repository.ReadManifestAsync(id, default));
        List<(BackupRow, string)> rows = [];
        await foreach (BackupRow row in reader.ListAsync(Bucket, default, default, default))
        {
            var text = new StringBuilder();
            await using IBlobReader content = reader.Open(row);
            while (await content.ReadAsync(default) is { IsEmpty: false } block)
            {
                text.Append(Encoding.UTF8.GetString(block.Span));
            }

            rows.Add((row, text.ToString()));
        }

        return rows;
    });

    public async Task ShouldHoldAsync(KeptRun run, params IEnumerable<string> keys) =>
        (await ReadAsync(run.Id)).Select(one => ($"{one.Row.Key}", one.Text))
        .ShouldBe(keys.Order(StringComparer.Ordinal).Select(key => (key, TextOf(key))));

    public async ValueTask DisposeAsync()
    {
        S3.Dispose();
        await Server.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    private object? BeforeRouterAsync(MethodInfo method, object?[] arguments, Func<object?> call)
    {
        return method.Name == nameof(IBlobRouter.OpenReadAsync)
            ? new ValueTask<OpenBlobResult>(OpenBlobAsync())
            : call();

        async Task<OpenBlobResult> OpenBlobAsync() =>
            await BeforeRead((BlobId)arguments[0]!) is var error and not RouterError.None
                ? new OpenBlobResult(error, null)
                : await (ValueTask<OpenBlobResult>)call()!;
    }

    private object? BeforeTargetAsync(MethodInfo method, object?[] arguments, Func<object?> call)
    {
        return method.Name switch
        {
            nameof(IBackupTarget.WriteAsync) => WriteAsync(),
            nameof(IBackupTarget.ReadAsync) => CallAsync<int>(),
            nameof(IBackupTarget.DeleteAsync) => CallAsync<bool>(),
            nameof(IBackupTarget.ListAsync) => CallAsync<IReadOnlyList<TargetFile>>(),
            _ => call(),
        };

        async Task WriteAsync()
        {
            await BeforeTarget(method.Name, (string)arguments[0]!);
            await (Task)call()!;
        }

        async Task<T> CallAsync<T>()
        {
            await BeforeTarget(method.Name, (string)arguments[0]!);
            return await (Task<T>)call()!;
        }
    }

    /// <summary>Each look takes so long that a run asks after every row whether a partial manifest is due.</summary>
    private sealed class HurriedTime : TimeProvider
    {
        private long _looks;

        public override long GetTimestamp() => Interlocked.Increment(ref _looks) * TimestampFrequency / 400;
    }

    /// <summary>Decorates an interface with many members, of which a test needs a few.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1852", Justification = "The proxy derives.")]
    internal class Hook : DispatchProxy
    {
        private Func<MethodInfo, object?[], object?> _invoke = null!;

        public static T Around<T>(T inner, Func<MethodInfo, object?[], Func<object?>, object?> around)
            where T : class
        {
            T proxy = Create<T, Hook>();
            ((Hook)(object)proxy)._invoke = (method, given) => around(method, given, () => method.Invoke(inner, given));
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _invoke(targetMethod!, args!);
    }
}
