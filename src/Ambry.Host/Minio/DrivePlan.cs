using System.Collections.Concurrent;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Planning;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Host.Minio;

/// <summary>
/// Prints what a first start would do with MinIO's drives. It is the import's dry run, against an empty store. Used
/// once.
/// </summary>
internal sealed class DrivePlan(ServerOptions options, DriveSource source, TextWriter output) : IImportJob
{
    private const int ProgressVersions = 100_000;

    private readonly ConcurrentDictionary<string, long> _counters = [];
    private readonly ImportDefinition _import = new(OwnDrives.Name, OwnDrives.Name);
    private long _shownVersions;

    public long CountOf(string counter) => _counters.GetValueOrDefault(counter);

    public void Count(string counter, long value) => _counters[counter] = value;

    public void Note(PlainText line) => output.WriteLine($"  {line}");

    public void Tally(string counter, PlainText line) => output.WriteLine($"  {counter}: {line}");

    public void Differ(string waiver, PlainText line) => Fail($"{line} (--waive {waiver})");

    public void Fail(PlainText line)
    {
        _counters.AddOrUpdate(ImportCounters.Problems, 1, (_, count) => count + 1);
        Tally("problem", line);
    }

    public ValueTask CheckpointAsync(ImportProgress progress)
    {
        if (CountOf(ImportCounters.Versions) >= _shownVersions + ProgressVersions)
        {
            _shownVersions = CountOf(ImportCounters.Versions);
            Note($"{_shownVersions} versions so far");
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Returns the number of problems.</summary>
    public async Task<long> WriteAsync(CancellationToken token)
    {
        string[] buckets = [.. (await source.ListBucketsAsync(token)).Keys.Order(StringComparer.Ordinal)];
        output.WriteLine("\nThe start imports MinIO's drives, and leaves their files as they are:");
        try
        {
            await RunDryAsync(buckets, token);
        }
        catch (StartupException fault)
        {
            Fail($"settings and users were not checked, because no store opens in TMPDIR: {fault.Message}");
            await SurveyAsync(buckets, token);
        }

        if (source.Own!.Watch.Look().Running is { } running)
        {
            Note($"{running}; stop it before the start");
        }

        Note("backups: a copy of the running store by tar or rsync needs 'ambry salvage'; copy a snapshot instead");
        Note($"problems: {CountOf(ImportCounters.Problems)}");
        return CountOf(ImportCounters.Problems);
    }

    private async Task RunDryAsync(string[] buckets, CancellationToken token)
    {
        await using ScratchStore store = await ScratchStore.OpenAsync(options, token);
        await store.Node.Gateway!.Opening.WaitAsync(token);
        var asked = new ImportOptions(buckets, Users: true, IsDryRun: true, false, false, 0, ImportApi.ParallelDefault)
        {
            HasAllBuckets = true,
        };
        var start = new ImportProgress(_import.Name, asked);
        await new ImportRun(store.Node.Imports!, _import, source, store.Node.AccountImport!, this, start)
            .RunAsync(token);
    }

    /// <summary>The part of the dry run that needs no store.</summary>
    private async Task SurveyAsync(string[] buckets, CancellationToken token)
    {
        var survey = new ImportSurvey(services: null, _import, source);
        await survey.BeginAsync(token);
        foreach (string name in buckets)
        {
            try
            {
                await survey.WalkAsync((await source.ReadSettingsAsync(name, token)).Bucket, new(), NameAsync, token);
            }
            catch (SourceException fault)
            {
                Fail($"{name}: {fault.Message}");
            }

            Task NameAsync(KeyPlan key)
            {
                key.Refusals.ForEach(line => Fail($"{name}/{line}"));
                return Task.CompletedTask;
            }
        }

        (await survey.JudgeAsync(buckets, token)).Report(this);
    }
}
