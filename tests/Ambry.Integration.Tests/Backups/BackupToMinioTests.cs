using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Client;
using Ambry.Testing.Processes;
using Ambry.Tests.Backup;
using static Ambry.Tests.Backup.BackupModel;

namespace Ambry.Integration.Tests.Backups;

/// <summary>The S3 target against the real MinIO, if the PATH has one.</summary>
public sealed class BackupToMinioTests(BackupToMinioTests.Server minio) : IClassFixture<BackupToMinioTests.Server>
{
    [SkippableFact]
    public async Task Everything_returns_after_the_targets_keys_have_destroyed_all_that_the_locks_allow()
    {
        using S3BackupTarget target = await minio.CreateAsync("locked", hasLocks: true);
        var model = new BackupModel(target);
        model.Put("reused", 450_000);
        string unlocked = (await model.BackUpAsync()).Backup.Id;
        List<string> ids = [];
        foreach (int days in new[] { 30, 1 })
        {
            model.Options = run => run with { PackBytes = 200_000, Lock = TimeSpan.FromDays(days) };
            model.Put($"for {days}", 250_000);
            ids.Add((await model.BackUpAsync()).Backup.Id);
        }

        await DestroyAsync("locked");

        using S3BackupTarget fresh = minio.Open("locked");
        var repository = new BackupRepository(fresh, model.Key);
        await Task.WhenAll(ids.Select(id => model.ShouldRestoreAsync(id, fresh)));
        (await repository.ListAsync(default)).Select(one => one.Fault?.Fault)
            .ShouldBe([BackupFault.Damaged, null, null]);
        await repository.ForgetAsync(unlocked, default);
        (await FaultOfAsync(() => repository.ForgetAsync(ids[0], default))).ShouldBe(BackupFault.Refused);
        (await repository.PruneAsync(new(model.Last!.Backup, new(0, 0, 0)), default)).Kept.Count.ShouldBe(2);
        (await Verification.CheckAllAsync(repository, (_, _) => { }, default)).IsIntact.ShouldBeTrue();
        await model.ShouldRestoreAsync((await model.BackUpAsync()).Backup.Id, fresh);
    }

    [SkippableTheory]
    [InlineData("plain", false)]
    [InlineData("versioned", true)]
    public async Task Pruning_frees_the_space_and_the_rest_is_exported(string bucket, bool hasVersions)
    {
        using S3BackupTarget target = await minio.CreateAsync(bucket, hasVersions);
        var model = new BackupModel(target);
        model.Put("old", 450_000);
        await model.BackUpAsync();
        model.Remove("old");
        byte[] kept = model.Put("new", 1000).Plain;
        BackupManifest last = await model.BackUpAsync();

        await model.Repository.PruneAsync(new PruneOptions(last.Backup, Retention.Default), default);

        (await minio.ListAsync(bucket)).Count.ShouldBe(last.Packs.Count + 2);
        await Programs.AmbryAsync(
            "backup", "export", target.Name, "--key", model.Key.Identity, "--to", $"{minio.Folder}/{bucket}",
            "--access-key", Server.Keys.AccessKey, "--secret-key", Server.Keys.SecretKey).ShouldExitAsync(0);
        (await File.ReadAllBytesAsync($"{minio.Folder}/{bucket}/photos/new")).ShouldBe(kept);
    }

    [SkippableFact]
    public async Task Each_fault_has_its_type()
    {
        using S3BackupTarget target = await minio.CreateAsync("faults", hasLocks: false);
        using S3BackupTarget absent = minio.Open("absent");
        using S3BackupTarget stranger = minio.Open("faults", Server.Keys with { SecretKey = "wrong" });
        await target.WriteAsync("packs/a", new byte[] { 1 }, null, default);

        (await FaultOfAsync(() => target.ReadLockClockAsync(default))).ShouldBe(BackupFault.Refused);
        (await FaultOfAsync(() => target.WriteAsync("packs/a", new byte[] { 2 }, null, default)))
            .ShouldBe(BackupFault.Refused);
        (await FaultOfAsync(() => target.ReadAsync("packs/b", 0, new byte[1], default))).ShouldBe(BackupFault.Missing);
        (await FaultOfAsync(() => absent.ListAsync("packs", default))).ShouldBe(BackupFault.NotFound);
        (await FaultOfAsync(() => stranger.ListAsync("packs", default))).ShouldBe(BackupFault.Refused);
        (await target.ReadAsync("packs/a", 1, new byte[1], default)).ShouldBe(0);
    }

    /// <summary>Tries to unlock and delete each version, and then buries its name under others and markers.</summary>
    private async Task DestroyAsync(string bucket)
    {
        byte[] soon = Encoding.UTF8.GetBytes(
            "<Retention><Mode>GOVERNANCE</Mode>"
            + $"<RetainUntilDate>{DateTime.UtcNow.AddHours(1):s}Z</RetainUntilDate></Retention>");
        foreach (S3Version version in await minio.ListAsync(bucket))
        {
            var put = new ClientRequest(HttpMethod.Put, $"{bucket}/{version.Path}") { Body = "junk"u8.ToArray() };
            var delete = new ClientRequest(HttpMethod.Delete, put.Path);
            ClientRequest[] attempts =
            [
                (put with { Query = [("retention", ""), ("versionId", version.Id)], Body = soon })
                    .With("content-md5", Convert.ToBase64String(MD5.HashData(soon))),
                delete with { Query = [("versionId", version.Id)] },
            ];
            foreach (ClientRequest attempt in attempts)
            {
                await Record.ExceptionAsync(
                    () => minio.S3.SendAsync(attempt.With("x-amz-bypass-governance-retention", "true"), default));
            }

            foreach (ClientRequest request in new[] { put, delete, put, delete })
            {
                await minio.S3.SendAsync(request, default);
            }
        }
    }

    public sealed class Server : IAsyncLifetime, IDisposable
    {
        public static readonly S3Keys Keys = new("backup-test", "backup-test-secret");

        private static readonly string? Program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(folder => $"{folder}/minio").FirstOrDefault(File.Exists);

        private readonly Launcher _process = new("minio");
        private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
        private readonly Uri _url = new($"http://127.0.0.1:{FreePorts.Next()}");

        public string Folder { get; } = Directory.CreateTempSubdirectory("ambry-backup-").FullName;

        public S3Client S3 => new(_http, _url, Keys, TimeProvider.System);

        public async Task InitializeAsync()
        {
            if (Program is null)
            {
                return;
            }

            string[] words =
                ["server", $"{Folder}/drive", "--address", _url.Authority, "--certs-dir", $"{Folder}/certs"];
            _process.Start(new ProcessStartInfo(Program, words)
            {
                Environment =
                {
                    ["MINIO_ROOT_USER"] = Keys.AccessKey, ["MINIO_ROOT_PASSWORD"] = Keys.SecretKey,
                    ["MINIO_UPDATE"] = "off", ["MINIO_BROWSER"] = "off", ["MINIO_CI_CD"] = "on",
                },
            });
            await _process.WaitUntilReadyAsync(
                async token => (await Record.ExceptionAsync(() => S3.ListBucketsAsync(token)))?.Message, default);
        }

        public async Task<S3BackupTarget> CreateAsync(string bucket, bool hasLocks)
        {
            Skip.If(Program is null, "minio is not installed.");
            var create = new ClientRequest(HttpMethod.Put, bucket);
            await S3.SendAsync(hasLocks ? create.With("x-amz-bucket-object-lock-enabled", "true") : create, default);
            return Open(bucket);
        }

        public S3BackupTarget Open(string bucket, S3Keys? keys = null) => new(
            new Uri(_url, $"{bucket}/store+1/"),
            keys ?? Keys,
            new SocketsHttpHandler { UseProxy = false },
            bytesPerSecond: 0,
            TimeProvider.System);

        public async Task DisposeAsync()
        {
            await _process.DisposeAsync();
            Directory.Delete(Folder, recursive: true);
        }

        public void Dispose() => _http.Dispose();

        internal ValueTask<List<S3Version>> ListAsync(string bucket) =>
            new S3Versions(S3, new(bucket, TimeProvider.System), bucket, "").ListAsync("", default).ToListAsync();
    }
}
