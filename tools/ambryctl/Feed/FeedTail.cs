using System.Net;
using System.Text;
using Ambry.Access.Records;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Feed;

/// <summary>
/// Prints the feed over as many streams as it takes. Records are held until the cursor after them arrives, so a broken
/// stream repeats none, and the file's cursor is never ahead of the output. Used once.
/// </summary>
internal sealed class FeedTail(AdminTarget target, TextWriter output, TimeProvider time)
{
    /// <summary>A run that does not follow gives up after this many streams in a row without progress.</summary>
    private const int AttemptsMax = 5;

    private const string CursorMark = $"\"kind\":\"{ChangeRecord.CursorKind}\"";
    private const string ErrorMark = $"\"kind\":\"{ChangeRecord.ErrorKind}\"";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>An fsync for each group of records would limit the rate.</summary>
    private static readonly TimeSpan SaveInterval = TimeSpan.FromMilliseconds(250);

    private readonly StringBuilder _held = new();
    private string? _cursor;
    private long? _savedAt;
    private bool _isFailing;

    public CursorFile? File { get; init; }

    public bool Follows { get; init; }

    public bool PrintsJson { get; init; }

    /// <exception cref="IOException">The feed cannot be read, or the output or the file cannot be written.</exception>
    public async Task RunAsync(FeedRequest request, CancellationToken token)
    {
        try
        {
            AdminAnswer answer = await ReadAsync(request, token);
            if (answer.Status == HttpStatusCode.Conflict && await TryEnableAsync(token))
            {
                answer = await ReadAsync(request, token);
            }

            for (int attempts = 1; Follows || !answer.IsSuccess; attempts++)
            {
                await PauseAsync(answer, mayRetry: Follows || attempts < AttemptsMax, token);
                string? before = _cursor;
                answer = await ReadAsync(request with { Cursor = _cursor, Since = null }, token);
                if (_cursor != before)
                {
                    attempts = 0;
                }
            }
        }
        finally
        {
            Save();
        }
    }

    /// <summary>A gateway that is starting or stopping answers 503.</summary>
    private static bool IsFinal(AdminAnswer answer) =>
        answer.Status is >= HttpStatusCode.MultipleChoices and < HttpStatusCode.InternalServerError
            and not HttpStatusCode.TooManyRequests;

    private static PlainText Describe(ChangeRecord record)
    {
        string?[] words =
        [
            Formats.Time(record.Time),
            record.Kind,
            record.Cause,
            record.Bucket is null || record.Key is null ? record.Bucket ?? record.Key : $"{record.Bucket}/{record.Key}",
            record.VersionId is null ? null : $"version {record.VersionId}",
            record.DeleteMarker == true ? "delete marker" : record.Size is { } size ? Formats.Bytes(size) : null,
            record.Attribute,
            record.Principal,
        ];
        return string.Join("  ", words.Where(word => !string.IsNullOrEmpty(word)));
    }

    private async Task<bool> TryEnableAsync(CancellationToken token)
    {
        if ((await target.CallAsync(FeedApi.GetStatus, new NoRequest(), token)).Value.IsOn)
        {
            return false;
        }

        await target.CallAsync(FeedApi.Enable, new NoRequest(), token);
        await target.FailAsync("the change feed was off, and is now on");
        return true;
    }

    /// <summary>Waits before the next stream, or throws if another would not help.</summary>
    private async Task PauseAsync(AdminAnswer answer, bool mayRetry, CancellationToken token)
    {
        if (_cursor is null || !mayRetry || IsFinal(answer))
        {
            // A conflict ends with a fresh cursor, which Problem would cut off.
            PlainText problem = answer.Status == HttpStatusCode.Conflict ? answer.Text : answer.Problem;
            throw new IOException($"{target.Address}: {problem}");
        }

        if (!answer.IsSuccess && !_isFailing)
        {
            _isFailing = true;
            await target.FailAsync($"{(PlainText)answer.Problem}; trying again");
        }

        Save();
        await Task.Delay(RetryDelay, time, token);
    }

    private Task<AdminAnswer> ReadAsync(FeedRequest request, CancellationToken token)
    {
        _held.Clear();

        // The codec leaves false out of a query, and the server follows by default.
        string path = RequestCodec.Encode(FeedApi.Stream, request).Target;
        path += Follows ? "" : path.Contains('?') ? "&follow=false" : "?follow=false";
        return target.Client.ReadLinesAsync(target.Address, path, TakeAsync, token);
    }

    private async ValueTask TakeAsync(string line)
    {
        // Quotes inside a JSON string are escaped, so no key can contain a mark.
        if (PrintsJson && !line.Contains(CursorMark, StringComparison.Ordinal)
            && !line.Contains(ErrorMark, StringComparison.Ordinal))
        {
            _held.Append(line).Append('\n');
            return;
        }

        switch (ChangeRecord.TryParse(line))
        {
            case null:
                throw new IOException($"{target.Address}: its answer is no change feed");
            case { Kind: ChangeRecord.ErrorKind } error:
                throw new IOException(
                    $"{target.Address}: {(PlainText)error.Error}: the feed cannot continue from the cursor, so changes "
                    + $"may be missing. A fresh cursor is {(PlainText)error.Cursor}");
            case { Kind: ChangeRecord.CursorKind } mark:
                await AdvanceAsync(mark.Cursor);
                break;
            case var record:
                _held.Append(Describe(record).ToString()).Append('\n');
                break;
        }
    }

    private async Task AdvanceAsync(string? cursor)
    {
        if (_held.Length > 0)
        {
            await output.WriteAsync(_held.ToString());
            await output.FlushAsync(CancellationToken.None);
            _held.Clear();
        }

        _cursor = cursor;
        if (_savedAt is not { } savedAt || time.GetElapsedTime(savedAt) >= SaveInterval)
        {
            Save();
        }

        if (_isFailing)
        {
            _isFailing = false;
            await target.FailAsync("the feed has resumed at its last cursor");
        }
    }

    private void Save()
    {
        if (_cursor is not null)
        {
            File?.Write(_cursor);
            _savedAt = time.GetTimestamp();
        }
    }
}
