using System.Diagnostics;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Faults.Disks;
using Ambry.Integration.Tests.Support;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Shapes;

/// <summary>
/// After random uploads, faults, repairs and growth, every loss that the status allows leaves every acknowledged object
/// readable. Each loss begins from a copy of the disks as they were at that status. After a loss beyond that, the
/// verdict is well only if every listed key reads.
/// </summary>
public sealed class StatusPropertyTests(ITestOutputHelper output)
{
    private enum Step
    {
        FillDisk,
        FreeDisks,
        MissWrites,
        ReplaceDisk,
        AddDisk,
    }

    [Fact]
    public Task The_status_of_a_small_set_holds() => RunAsync(Shape.DiskSet, disks: 3, seed: 1, steps: 2);

    [Theory]
    [Trait("Form", "Long")]
    [InlineData(Shape.DiskSet, 5, 2)]
    [InlineData(Shape.DiskSet, 4, 3)]
    [InlineData(Shape.DiskSet, 5, 4)]
    [InlineData(Shape.Urls, 2, 5)]
    [InlineData(Shape.Urls, 2, 6)]
    public Task The_status_holds(Shape shape, int disks, int seed) => RunAsync(shape, disks, seed, steps: 5);

    private static IEnumerable<T[]> Choices<T>(T[] items, int count) => count == 0
        ? [[]]
        : items.SelectMany((item, at) => Choices(items[(at + 1)..], count - 1).Select(rest => (T[])[item, .. rest]));

    private static async Task CopyAsync(string from, string to) =>
        (await ChildProcess.RunAsync(new ProcessStartInfo("cp", ["-a", "--sparse=always", from, to]))).Exit.ShouldBe(0);

    private static void FreeDisks(ShapedStore store)
    {
        foreach (StoreMachine machine in store.Machines)
        {
            machine.Folders.ForEach(folder => machine.SwitchOf(folder).Set(DiskSwitch.Well));
        }
    }

    private static async Task UploadAsync(ShapedStore store, Random random)
    {
        for (int i = 0; i < 12; i++)
        {
            int[] sizes = [50, 60_000, 60_000, 900_000, 4_400_000];
            await store.TryPutAsync($"{random.Next()}", sizes[random.Next(sizes.Length)]);
        }
    }

    private static async Task TakeAsync(ShapedStore store, Step step, Random random)
    {
        StoreMachine machine = store.Machines[random.Next(store.Machines.Count)];
        string folder = machine.Folders[random.Next(machine.Folders.Count)];
        if (step == Step.FillDisk)
        {
            machine.SwitchOf(folder).Set(DiskSwitch.Full);
            return;
        }

        if (step == Step.FreeDisks || (await store.StatusAsync()).Tolerance!.Disks < 1)
        {
            FreeDisks(store);
            await store.UntilWholeAsync();
        }

        await machine.StopAsync();
        if (step == Step.MissWrites)
        {
            Directory.Move(folder, $"{folder}-away");
            await store.StartAsync(machine);
            await UploadAsync(store, random);
            await machine.StopAsync();
            Directory.Move($"{folder}-away", folder);
        }
        else if (step == Step.ReplaceDisk)
        {
            ShapedStore.Empty(folder);
            machine.SwitchOf(folder).Set(DiskSwitch.Well);
        }
        else if (step == Step.AddDisk)
        {
            machine.Folders.Add($"{machine.Root}/d{machine.Folders.Count + 1}");
        }

        await store.StartAsync(machine);
    }

    private async Task RunAsync(Shape shape, int disks, int seed, int steps)
    {
        var random = new Random(seed);
        await using var store = new ShapedStore(shape, disks);
        await store.StartAsync();
        await store.PutAsync("first");
        Step[] order = Enum.GetValues<Step>();
        random.Shuffle(order);
        foreach (Step step in order.Take(steps))
        {
            output.WriteLine($"{step}");
            await TakeAsync(store, step, random);
            await UploadAsync(store, random);
        }

        // A figure of 0 promises nothing, so the test takes the first one that does.
        FaultTolerance tolerance = (await store.StatusAsync()).Tolerance!;
        if (tolerance.Disks < 1)
        {
            FreeDisks(store);
            tolerance = (await store.UntilStatusAsync(now => now.Tolerance!.Disks > 0, "it stays at 0")).Tolerance!;
        }

        await store.StopAsync();
        await TryEveryLossAsync(store, tolerance);
        FreeDisks(store);
        for (int round = 1; round < steps; round++)
        {
            string[] folders = store.Folders;
            random.Shuffle(folders);
            await GoBeyondAsync(store, folders[..Math.Min(folders.Length, tolerance.Disks + 1 + random.Next(2))]);
        }
    }

    /// <summary>The disks lose their content and keep their metadata, without which nothing would be listed.</summary>
    private async Task GoBeyondAsync(ShapedStore store, string[] lost)
    {
        await Task.WhenAll(store.Folders.Select(folder => CopyAsync($"{folder}-image", folder)));

        // An added disk may have no replica yet.
        lost.Select(folder => $"{folder}/disk0/partitions").Where(Directory.Exists).ToList().ForEach(ShapedStore.Empty);
        store.Flags = ["--accept-loss", "content"];
        await store.StartAsync();
        StatusSummary status = await store.UntilStatusAsync(
            now => now.Verdict == StatusSummary.Well || (now.Findings.Any(one => one.Kind == "keysLost")
                && !now.Findings.Any(one => one.Kind is "keysUnchecked" or "keysUnavailable")),
            $"the keys stay unchecked without {string.Join(", ", lost)}");

        string[] listed = await store.ListLostAsync();
        output.WriteLine($"Without the content of {lost.Length} disks: {status.Verdict}, {listed.Length} lost keys.");
        listed.ShouldBe(await store.FindUnreadableAsync());
        status.Verdict.ShouldBe(listed is [] ? StatusSummary.Well : StatusSummary.Failing);
        await store.StopAsync();
        Array.ForEach(store.Folders, folder => Directory.Delete(folder, recursive: true));
    }

    private async Task TryEveryLossAsync(ShapedStore store, FaultTolerance tolerance)
    {
        Array.ForEach(store.Folders, folder => Directory.Move(folder, $"{folder}-image"));
        string[][] losses =
        [
            .. Choices(store.Folders, tolerance.Disks),
            .. Choices([.. store.Machines], tolerance.Machines).Where(machines => machines.Length > 0)
                .Select(machines => machines.SelectMany(machine => machine.Folders).ToArray()),
        ];
        output.WriteLine($"{tolerance.Text} Losses to try: {losses.Length}.");
        foreach (string[] lost in losses)
        {
            string[] kept = [.. store.Folders.Except(lost)];
            await Task.WhenAll(kept.Select(folder => CopyAsync($"{folder}-image", folder)));
            await store.StartAsync([.. store.Machines.Where(machine => machine.Folders.Exists(kept.Contains))]);
            await store.ShouldReadAllAsync($"without {string.Join(", ", lost)}, after '{tolerance.Text}'");
            await store.StopAsync();
            Array.ForEach(kept, folder => Directory.Delete(folder, recursive: true));
        }
    }
}
