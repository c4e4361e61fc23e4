using Ambry.Admin.Minio.Import;
using Ambry.Import;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Host.Minio;

/// <summary>Prints what a first start would find on MinIO's drives. It needs no store. Used once.</summary>
internal sealed class DrivePlan(DriveSource source, TextWriter output) : IImportReport
{
    private const int ProblemsMax = 1000;
    private const int ProgressVersions = 100_000;

    private long _problems;

    public void Note(PlainText line) => output.WriteLine($"  {line}");

    public void Fail(PlainText line)
    {
        if (++_problems <= ProblemsMax)
        {
            Note($"problem: {line}");
        }
    }

    public async Task WriteAsync(CancellationToken token)
    {
        await output.WriteLineAsync("The start imports MinIO's drives, and leaves their files as they are:");
        source.Layout.Notes.ForEach(line => Note(line));
        long bytes = 0;
        foreach (string bucket in (await source.ListBucketsAsync(token)).Keys.Order(StringComparer.Ordinal))
        {
            try
            {
                bytes += await DescribeAsync(bucket, token);
            }
            catch (SourceException fault)
            {
                Fail($"{bucket}: {fault.Message}");
            }
        }

        if (await DriveAccounts.TryExportAsync(source, this, token) is { } all)
        {
            Note($"users: {all.Users.Count}; groups: {all.Groups.Count}; "
                + $"service accounts: {all.ServiceAccounts.Count}");
        }

        long room = source.Own!.Room.FindBytes(isFreeing: false);
        Note($"the copy has {bytes >> 20} MiB, and the disks have room for about {room >> 20} MiB"
            + (bytes < room ? "" : "; it will pause until 'ambryctl import free' removes MinIO's files"));
        if (source.Own.Watch.Look().Running is { } running)
        {
            Note($"{running}; stop it before the start");
        }

        Note($"problems: {_problems}");
    }

    private async Task<long> DescribeAsync(string bucket, CancellationToken token)
    {
        SourceSettings settings = await source.ReadSettingsAsync(bucket, token);
        (long count, long bytes) = (0, 0);
        await foreach (SourceVersion version in source.ListAsync(settings.Bucket, new SourceQuery(), token))
        {
            bytes += version.SizeBytes;
            if (version.Obstacle is { } cause)
            {
                Fail($"{bucket}/{version}: {SourceException.Unreadable(cause).Message}");
            }

            if (++count % ProgressVersions == 0)
            {
                Note($"{bucket}: {count} versions so far");
            }
        }

        string[] amounts = [$"{count} versions with {bytes} bytes", .. settings.Notes, .. settings.LeftOut];
        Array.ForEach(amounts, line => Note($"{bucket}: {line}"));
        settings.Differences.ForEach(one => Fail($"{bucket}: {one.Line}"));
        return bytes;
    }
}
