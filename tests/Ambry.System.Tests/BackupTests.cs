using System.Globalization;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests;

/// <summary>A backup of the names of a running process, and the process on what was made of it.</summary>
public sealed class BackupTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-backup-").FullName;

    private string BackupFile => Path.Combine(_folder, "mapping.backup");

    [Fact]
    public async Task Objects_are_read_by_names_restored_from_a_backup_that_was_made_beside_writes()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/kept")).Status.ShouldBe(200);
        for (int i = 0; i < 20; i++)
        {
            await PutAsync(client, $"before-{i}", i);
        }

        using var stop = new CancellationTokenSource();
        Task<int> writer = Task.Run(() => WriteAsync(client, stop.Token));
        string admin = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{ambry.AdminPort}");
        (int exit, string said) = await Programs.ControlAsync("mapping", "backup", BackupFile, "--admin", admin);
        exit.ShouldBe(0, said);
        await stop.CancelAsync();
        int beside = await writer;
        await PutAsync(client, "later", 1);
        await Programs.ControlAsync("user", "add", "--id", "ann", "--admin", admin);

        (exit, said) = await RestoreAsync(ambry.DataFolder, BackupFile);
        exit.ShouldBe(1);
        said.ShouldContain("is held by an ambry process");
        (await ambry.TerminateAsync()).ShouldBe(0);
        (exit, said) = await RestoreAsync(ambry.DataFolder, BackupFile);
        exit.ShouldBe(1);
        said.ShouldContain("is not empty");
        Directory.Delete(Path.Combine(ambry.DataFolder, "mapping"), recursive: true);
        (exit, said) = await RestoreAsync(ambry.DataFolder, BackupFile);
        exit.ShouldBe(0, said);

        said.ShouldMatch(@"(?s)has these later changes.*/users .*ann");
        said.ShouldNotContain("CreateBucket");

        await ambry.StartAsync();
        await ShouldHaveAsync(client, beside);
        (await client.SendAsync("GET", "/kept/later")).Body.ShouldBe(Content(1));
        await PutAsync(client, "before-1", 77);
        (await client.SendAsync("GET", "/kept/before-1")).Body.ShouldBe(Content(77));
        (await ambry.TerminateAsync()).ShouldBe(0);
    }

    [Fact]
    public async Task Access_keys_of_a_backup_need_the_key_ring_that_sealed_them()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        string admin = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{ambry.AdminPort}");
        (int exit, string said) = await Programs.ControlAsync("credential", "create", "--admin", admin);
        exit.ShouldBe(0, said);
        (exit, said) = await Programs.ControlAsync("mapping", "backup", BackupFile, "--admin", admin);
        exit.ShouldBe(0, said);
        said.ShouldContain("needs the key ring too");
        string data = Path.Combine(_folder, "data");
        string keys = Path.Combine(ambry.DataFolder, "keys");

        (exit, said) = await RestoreAsync(data, BackupFile);
        exit.ShouldBe(1);
        said.ShouldContain("which is not here. Give the key ring with --keys, or restore with --without-keys.");
        Directory.EnumerateFileSystemEntries(Path.Combine(data, "mapping")).ShouldBeEmpty();

        (exit, said) = await Programs.AmbryAsync("restore", "--data", data, "--file", BackupFile, "--keys", keys);
        exit.ShouldBe(0, said);
        said.ShouldContain("warning: every revocation since");
        said.ShouldContain("warning: later objects were not searched");
        said.ShouldContain("1 access key(s) and 0 named KMS key(s) are enabled");
        (await File.ReadAllTextAsync(Path.Combine(data, "keys"))).ShouldBe(await File.ReadAllTextAsync(keys));
    }

    private static async Task<int> WriteAsync(SignedClient client, CancellationToken stop)
    {
        int written = 0;
        do
        {
            await PutAsync(client, $"beside-{written}", written);
            written++;
        }
        while (!stop.IsCancellationRequested);

        return written;
    }

    private static async Task ShouldHaveAsync(SignedClient client, int beside)
    {
        for (int i = 0; i < 20; i++)
        {
            (await client.SendAsync("GET", $"/kept/before-{i}")).Body.ShouldBe(Content(i));
        }

        for (int i = 0; i < beside; i++)
        {
            (await client.SendAsync("GET", $"/kept/beside-{i}")).Body.ShouldBe(Content(i));
        }
    }

    [Fact]
    public async Task A_damaged_backup_is_refused_in_one_line()
    {
        string data = Path.Combine(_folder, "data");
        await File.WriteAllBytesAsync(BackupFile, "AMBRBKUPand then nothing"u8.ToArray());
        (int exit, string said) = await RestoreAsync(data, BackupFile);
        exit.ShouldBe(1);
        said.Trim().ShouldBe("ambry: The backup has a damaged frame. Nothing was restored.");

        (exit, said) = await RestoreAsync(data, BackupFile + ".none");
        exit.ShouldBe(1);
        said.Trim().Split('\n').ShouldHaveSingleItem().ShouldStartWith("ambry: Could not find file");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static byte[] Content(int seed) => TestContent.Bytes(seed, 3000 + seed);

    private static async Task PutAsync(SignedClient client, string key, int seed) =>
        (await client.SendAsync("PUT", $"/kept/{key}", body: Content(seed))).Status.ShouldBe(200);

    private static Task<(int Exit, string Said)> RestoreAsync(string data, string file) =>
        Programs.AmbryAsync("restore", "--data", data, "--file", file);
}
