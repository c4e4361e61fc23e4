using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;
using System.Xml.Linq;
using Ambry.Objects.Consistency;
using Ambry.S3.Client;

namespace Ambry.Backup.Targets;

/// <summary>
/// A prefix in a bucket of any S3. A file is the first version of its name, so neither a later version nor a delete
/// marker hides what a lock keeps. Thread safe.
/// </summary>
public sealed class S3BackupTarget : IBackupTarget
{
    private const string LockMode = "COMPLIANCE";

    private const string GovernanceAdvice = " The file has a retention in governance mode, which a lock cannot "
        + "replace. Use a bucket without a default retention, or repeat 'ambryctl backup add' with --lock 0s.";

    private readonly HttpClient _http;
    private readonly S3Client _s3;
    private readonly S3Calls _calls;
    private readonly S3Versions _versions;
    private readonly RateLimit _bandwidth;
    private readonly UploadChecksums _checksums = new();
    private readonly string _bucket;
    private readonly string _root;

    // The first version of each file that a listing has shown. Never enumerated.
    private readonly ConcurrentDictionary<string, S3Version> _first = [];
    private volatile bool _lacksConditions;

    /// <param name="url">As https://HOST/BUCKET or https://HOST/BUCKET/PREFIX.</param>
    /// <param name="handler">The target disposes it.</param>
    /// <param name="bytesPerSecond">Limits the uploads; 0 for no limit.</param>
    public S3BackupTarget(Uri url, S3Keys? keys, HttpMessageHandler handler, long bytesPerSecond, TimeProvider time)
    {
        string origin = url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
        string[] names = Uri.UnescapeDataString(url.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        if (names is [] || url.Query != "" || url.UserInfo != "")
        {
            _http.Dispose();
            throw new BackupException(BackupFault.NotFound, $"Write the address as {origin}/BUCKET/PREFIX.");
        }

        (_bucket, _root) = (names[0], string.Join('/', names));
        Name = $"{origin}/{_root}";
        _s3 = new S3Client(_http, new Uri(origin), keys, time);
        _calls = new S3Calls(Name, time);
        _versions = new S3Versions(_s3, _calls, _bucket, $"{_root}/"[(_bucket.Length + 1)..]);
        _bandwidth = new RateLimit(time, bytesPerSecond);
    }

    public string Name { get; }

    public async Task WriteAsync(
        string path, ReadOnlyMemory<byte> bytes, DateTimeOffset? lockedUntil, CancellationToken token)
    {
        // Lets the caller fill its next pack during the checksum.
        await Task.Yield();
        var put = new ClientRequest(HttpMethod.Put, $"{_root}/{path}");
        if (lockedUntil is { } until)
        {
            put = put.With("x-amz-object-lock-mode", LockMode).With("x-amz-object-lock-retain-until-date", Text(until));
        }

        bool isLocked = lockedUntil is not null;
        if (await _calls.RunAsync(path, (stall, limit) => TryPutAsync(put, bytes, isLocked, stall, limit), token))
        {
            return;
        }

        // An earlier attempt may have lost only its answer. The start of a pack or a manifest is random.
        byte[] start = new byte[Math.Min(bytes.Length, 1024)];
        if (await ReadAsync(path, 0, start, token) < start.Length || !bytes.Span.StartsWith(start))
        {
            throw new BackupException(BackupFault.Refused, $"{Name} already has the file {path}.");
        }
    }

    public async Task<int> ReadAsync(string path, long offset, Memory<byte> destination, CancellationToken token)
    {
        ClientRequest get = Address(HttpMethod.Get, await FindFirstAsync(path, token))
            .With("range", $"bytes={offset}-{offset + destination.Length - 1}");
        return await _calls.RunAsync(path, (stall, limit) => GetAsync(get, offset, destination, stall, limit), token);
    }

    public async Task<IReadOnlyList<TargetFile>> ListAsync(string folder, CancellationToken token) =>
        [.. (await ListFirstAsync($"{folder}/", token)).Select(file => new TargetFile(file.Path, file.SizeBytes))];

    /// <summary>The first version goes last, so that no other one ever takes its place.</summary>
    public async Task<bool> DeleteAsync(string path, CancellationToken token)
    {
        _first.TryRemove(path, out _);
        foreach (S3Version version in await _versions.ListAsync(path, token).Where(one => one.Path == path)
            .ToListAsync(token))
        {
            Task delete = SendAsync(path, Address(HttpMethod.Delete, version), token);
            if (await delete.CatchAsync() is BackupException { Fault: BackupFault.Refused }
                && await IsLockedAsync(version, until: null, token))
            {
                return false;
            }

            if (await delete.CatchAsync() is not BackupException { Fault: BackupFault.Missing })
            {
                await delete;
            }
        }

        return true;
    }

    public Task<DateTimeOffset> ReadLockClockAsync(CancellationToken token) =>
        _calls.RunAsync("its object lock", (_, limit) => AskLockClockAsync(limit), token);

    public async Task<bool> IsLockedAsync(string path, DateTimeOffset until, CancellationToken token) =>
        await IsLockedAsync(await FindFirstAsync(path, token), until, token);

    public async Task ExtendLockAsync(string path, DateTimeOffset until, CancellationToken token)
    {
        S3Version version = await FindFirstAsync(path, token);
        byte[] body = Encoding.UTF8.GetBytes(
            "<Retention xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">"
            + $"<Mode>{LockMode}</Mode><RetainUntilDate>{Text(until)}</RetainUntilDate></Retention>");
        ClientRequest request = Address(HttpMethod.Put, version, "retention") with { Body = body };
        Task put = SendAsync(path, UploadChecksums.WithMd5(request, body), token);

        // A server refuses to shorten a lock.
        if (await put.CatchAsync() is not BackupException { Fault: BackupFault.Refused } refusal)
        {
            await put;
        }
        else if (!await IsLockedAsync(version, until, token))
        {
            bool isGoverned = (await TryReadAsync(version, "retention", token))?.Text("Mode") == "GOVERNANCE";
            throw new BackupException(BackupFault.Refused, refusal.Message + (isGoverned ? GovernanceAdvice : ""));
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Rounds up to the second.</summary>
    private static string Text(DateTimeOffset time) => time.AddTicks(TimeSpan.TicksPerSecond - 1).UtcDateTime
        .ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private ClientRequest Address(HttpMethod method, S3Version version, string? part = null) =>
        new(method, $"{_root}/{version.Path}")
        {
            Query = [("versionId", version.Id is "" ? null : version.Id), (part ?? "", part is null ? null : "")],
        };

    private Task<byte[]> SendAsync(string path, ClientRequest request, CancellationToken token) =>
        _calls.RunAsync(path, (_, limit) => _s3.SendAsync(request, limit), token);

    /// <summary>Returns false if the name exists.</summary>
    private async Task<bool> TryPutAsync(
        ClientRequest put,
        ReadOnlyMemory<byte> bytes,
        bool isLocked,
        CancellationTokenSource stall,
        CancellationToken token)
    {
        bool isConditional = !_lacksConditions;
        try
        {
            ClientRequest request = isConditional ? put.With("if-none-match", "*") : put;
            request = request with { Content = () => new PacedContent(bytes, _bandwidth, stall) };
            await _checksums.PutAsync(_s3, request, bytes, needsMd5: isLocked, token);
            return true;
        }
        catch (S3ClientException refusal) when (refusal.Status == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
        catch (S3ClientException refusal) when (isConditional && refusal.Status == HttpStatusCode.NotImplemented)
        {
            _lacksConditions = true;
            return await TryPutAsync(put, bytes, isLocked, stall, token);
        }
    }

    private async Task<int> GetAsync(
        ClientRequest get, long offset, Memory<byte> buffer, CancellationTokenSource stall, CancellationToken token)
    {
        try
        {
            using HttpResponseMessage response = await _s3.OpenAsync(get, token);
            var range = response.Content.Headers.ContentRange;
            if ((range?.From ?? 0) != offset)
            {
                throw new BackupException(BackupFault.Refused, $"{Name} does not serve ranges.");
            }

            await using Stream body = await response.Content.ReadAsStreamAsync(token);
            int count = 0;
            while (count < buffer.Length && await body.ReadAsync(buffer[count..], token) is > 0 and var read)
            {
                count += read;
                stall.CancelAfter(S3Calls.StallLimit);
            }

            // A broken connection must not pass for a damaged file.
            return count < Math.Min(buffer.Length, (range?.Length - offset) ?? 0)
                ? throw new IOException("The response ended early.")
                : count;
        }
        catch (S3ClientException refusal) when (refusal.Status == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return 0;
        }
    }

    private async Task<DateTimeOffset> AskLockClockAsync(CancellationToken token)
    {
        try
        {
            var request = new ClientRequest(HttpMethod.Get, _bucket) { Query = [("object-lock", "")] };
            using HttpResponseMessage response = await _s3.OpenAsync(request, token);
            XElement configuration = ResponseReader.ToDocument(await ResponseReader.ReadAsync(response, token));
            return configuration.Text("ObjectLockEnabled") != "Enabled" ? throw NoLocks()
                : response.Headers.Date ?? throw new BackupException(BackupFault.Refused, $"{Name} sends no date.");
        }
        catch (S3ClientException refusal) when (
            refusal.Code == "ObjectLockConfigurationNotFoundError" || refusal.Status == HttpStatusCode.NotImplemented)
        {
            throw NoLocks();
        }
    }

    private BackupException NoLocks() =>
        new(BackupFault.Refused, $"The bucket of {Name} has no object lock. Enable it, or back up without a lock.");

    /// <param name="until">Asks for compliance mode up to this time; null asks for any retention or hold now.</param>
    private async Task<bool> IsLockedAsync(S3Version version, DateTimeOffset? until, CancellationToken token)
    {
        XElement? retention = await TryReadAsync(version, "retention", token);
        bool hasEnd = DateTimeOffset.TryParse(
            retention?.Text("RetainUntilDate"), CultureInfo.InvariantCulture, out DateTimeOffset end);
        return until is not null
            ? hasEnd && end >= until && retention!.Text("Mode") == LockMode
            : (hasEnd && end.AddMinutes(1) >= await ReadLockClockAsync(token))
                || (await TryReadAsync(version, "legal-hold", token))?.Text("Status") == "ON";
    }

    private async Task<XElement?> TryReadAsync(S3Version version, string part, CancellationToken token)
    {
        Task<byte[]> reading = SendAsync(version.Path, Address(HttpMethod.Get, version, part), token);
        return await reading.CatchAsync() is BackupException ? null : ResponseReader.TryParse(await reading);
    }

    private async ValueTask<S3Version> FindFirstAsync(string path, CancellationToken token) =>
        _first.GetValueOrDefault(path) ?? (await ListFirstAsync(path, token)).FirstOrDefault(one => one.Path == path)
            ?? throw BackupException.Missing(path);

    private async Task<IEnumerable<S3Version>> ListFirstAsync(string start, CancellationToken token)
    {
        var found = new SortedDictionary<string, S3Version>(StringComparer.Ordinal);
        await foreach (S3Version version in _versions.ListAsync(start, token).Where(one => !one.IsMarker))
        {
            found[version.Path] = version;
        }

        foreach (S3Version version in found.Values)
        {
            _first[version.Path] = version;
        }

        return found.Values;
    }
}
