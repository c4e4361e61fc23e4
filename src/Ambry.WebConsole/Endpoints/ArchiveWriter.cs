using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using Ambry.Access.Records;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.InProcess;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Ambry.WebConsole.Sessions;

namespace Ambry.WebConsole.Endpoints;

/// <param name="Prefix">Precedes every key, and is left out of the paths.</param>
internal sealed record ArchivePlan(string Name, string Bucket, string Prefix, IReadOnlyList<ArchivedObject> Objects);

internal sealed record ArchivedObject(string Key, string? VersionId = null);

/// <summary>
/// Streams objects as one uncompressed ZIP file. Each is read with the user's present rights. Refused objects are
/// listed in a last entry; any other failure ends the download without the archive's directory. Not thread safe.
/// </summary>
internal sealed class ArchiveWriter(ConsoleCall call, ArchivePlan plan, TimeProvider time)
{
    public const string RefusalsName = "NOT-INCLUDED.txt";

    private readonly PipeWriter _output = call.Http.Response.BodyWriter;
    private readonly ArchiveNames _names = new();
    private readonly StringBuilder _refusals = new();
    private readonly byte[] _block = new byte[64 * 1024];

    public async Task WriteAsync()
    {
        GatewayRelay.SaveAs(call.Http.Response, plan.Name + ".zip");
        await call.Http.Response.StartAsync(call.Aborted);

        // Disposing writes the directory, which would make a failed download look whole.
        var zip = new ZipArchive(new UnflushedWriter(_output).AsStream(), ZipArchiveMode.Create, leaveOpen: true);
        foreach (ArchivedObject item in plan.Objects)
        {
            await using OpenedObject? found = await TryOpenAsync(item);
            if (found is not null)
            {
                await AddAsync(zip, _names.Add(item.Key, found.SizeBytes == 0), found.LastModified, found.Content);
            }
        }

        if (_refusals.Length > 0)
        {
            using var list = new MemoryStream(Encoding.UTF8.GetBytes(_refusals.ToString()));
            await AddAsync(zip, _names.Add(RefusalsName), call.Now, list);
        }

        await zip.DisposeAsync();
        await _output.FlushAsync(call.Aborted);
    }

    private async Task<OpenedObject?> TryOpenAsync(ArchivedObject item)
    {
        ConsoleSession session = await call.Session.RefreshAsync(call.Backend, time.GetUtcNow(), call.Aborted)
            ?? throw new IOException("The session ended during the download of an archive.");
        var read = new ReadRequest(plan.Bucket, plan.Prefix + item.Key) { VersionId = item.VersionId };
        try
        {
            Requester who =
                call.Backend.S3.ActFor(session.Credential.Principal, call.Http, session.Credential.AccessKey);
            OpenedObject found = await call.Backend.S3.InProcess.ReadAsync(who, read, call.Aborted);
            Record(read with { VersionId = found.VersionId }, found.SizeBytes, error: null);
            return found;
        }
        catch (S3Exception refusal) when (refusal.Error.Status < 500)
        {
            Record(read, sizeBytes: 0, refusal.Error);
            PlainText key = item.Key;
            _refusals.Append($"{refusal.Error.Code}\t{key}\n");
            return null;
        }
    }

    /// <summary>The gateway records only its HTTP requests.</summary>
    private void Record(ReadRequest read, long sizeBytes, S3Error? error) => call.Backend.AccessLog?.Add(
        AccessCategory.Requests,
        new AccessRecord(time.GetUtcNow(), "s3", "GetObject", call.Caller.LogName, error?.Status ?? 200)
        {
            Error = error?.Code,
            Arn = call.Caller.Arn,
            Account = call.Caller.AccountNumber,
            AccessKey = call.Session.Credential.AccessKey,
            Address = call.Origin.Address?.ToString(),
            Method = "GET",
            Bucket = AccessRecord.Cut(read.Bucket),
            Key = AccessRecord.Cut(read.Key, 1024),
            VersionId = AccessRecord.Cut(read.VersionId),
            Detail = "archive",
            BytesOut = sizeBytes,
        });

    private async Task AddAsync(ZipArchive zip, string path, DateTimeOffset modified, Stream content)
    {
        ZipArchiveEntry entry = zip.CreateEntry(path, CompressionLevel.NoCompression);
        if (modified.Year is >= 1980 and <= 2107)
        {
            entry.LastWriteTime = modified;
        }

        await using Stream target = await entry.OpenAsync(call.Aborted);
        int count;
        do
        {
            count = await content.ReadAsync(_block, call.Aborted);
            await target.WriteAsync(_block.AsMemory(0, count), call.Aborted);
            await _output.FlushAsync(call.Aborted);
        }
        while (count > 0);
    }

    /// <summary>ZipArchive writes some records synchronously. Here they only fill the buffer.</summary>
    private sealed class UnflushedWriter(PipeWriter inner) : PipeWriter
    {
        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => default;

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
