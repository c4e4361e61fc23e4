using System.Buffers.Text;
using System.Text;
using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Operations;
using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Search;

/// <summary>
/// Searches a bucket for callers in this process; see ADR 0113. Each page is authorized as a listing, and nothing is
/// kept between pages. It fails like <see cref="InProcessS3"/>. Thread safe.
/// </summary>
public sealed class ObjectSearch
{
    /// <summary>The most that the rows of one step take.</summary>
    private const int StepBytes = 16 << 20;

    private const int PlacesMax = 8;
    private const int PlacesOfCaller = 2;

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    private readonly IObjectStore _store;
    private readonly InProcessCalls _calls;
    private readonly IAccessSink? _log;
    private readonly GatewayMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly FairShares _places;

    internal ObjectSearch(
        IObjectStore store, InProcessCalls calls, GatewayOptions options, GatewayMetrics metrics, TimeProvider time)
    {
        (_store, _calls, _log, _metrics, _time) = (store, calls, options.AccessLog, metrics, time);
        long places = Math.Clamp(options.RequestBytesMax / StepBytes, PlacesOfCaller, PlacesMax);
        _places = new FairShares(places) { CallerMax = PlacesOfCaller, RootMax = PlacesOfCaller };
        Pace = new SearchPace(metrics, time);
    }

    internal SearchPace Pace { get; }

    /// <param name="who">With <see cref="PolicyExemption.Whole"/> an operator, whom no policy or ACL binds.</param>
    public async Task<SearchPage> FindAsync(Requester who, SearchRequest request, CancellationToken token)
    {
        var step = ToStep(request);
        var listing = new CallArguments(S3OperationKind.ListObjects, request.Bucket)
        {
            Query = $"prefix={Uri.EscapeDataString(request.Prefix)}{(request.IsShallow ? "&delimiter=%2F" : "")}",
        };
        long started = _time.GetTimestamp();
        S3Error? error = S3Errors.ServiceUnavailable;
        try
        {
            // The place comes first, so that no decision is older than the wait.
            using var place = await TakePlaceAsync(who, token);
            var page = await _calls.RunAsync(who, listing, ReadAsync, token);
            error = null;
            return page;
        }
        catch (S3Exception refusal)
        {
            error = refusal.Error;
            throw;
        }
        finally
        {
            int status = token.IsCancellationRequested ? AccessRecord.ClientGoneStatus : error?.Status ?? 200;
            Record(who, request, status, _time.GetElapsedTime(started));
        }

        async Task<SearchPage> ReadAsync(InProcessCall call)
        {
            using var turn = Pace.Begin();
            var rights = new SearchRights(who, call, step);
            return await new SearchRun(_store, call, rights, step, turn, _metrics).ReadAsync(request.IsShallow);
        }
    }

    private static SearchStep ToStep(SearchRequest request)
    {
        var (filter, prefix) = (request.Filter, Encoding.UTF8.GetBytes(request.Prefix));
        string? problem = prefix.Length > ObjectKey.MaxBytes ? "The prefix is longer than any key."
            : !Base64Url.IsValid(request.Cursor, out int length) || length > ObjectKey.MaxBytes
                ? "The cursor is not one of a search."
            : filter.SizeMin < 0 || filter.SizeMin > filter.SizeMax ? "No size lies between these two."
            : filter.Since >= filter.Until ? "The first time must be before the second."
            : filter.IsInBounds ? null
            : $"A name and a type have at most {ObjectFilter.PatternLengthMax} characters. Tags and metadata each "
                + $"take up to {ObjectFilter.PairsMax} conditions of 1 to {ObjectFilter.PairLengthMax} characters.";
        if (problem is not null)
        {
            throw new S3Exception(S3Errors.InvalidArgument, problem);
        }

        filter = filter with { UserMetadata = [.. filter.UserMetadata.Select(WithoutPrefix)] };
        byte[] after = Base64Url.DecodeFromChars(request.Cursor);
        return new SearchStep(prefix, after, filter, request.Order, request.Limit ?? int.MaxValue);
    }

    private static string WithoutPrefix(string condition) =>
        condition.StartsWith(ObjectMetadata.UserPrefix, StringComparison.OrdinalIgnoreCase)
        && condition[ObjectMetadata.UserPrefix.Length..] is { Length: > 0 } rest
            ? rest
            : condition;

    private async Task<FairShares.Share> TakePlaceAsync(Requester who, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(WaitMax, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        var caller = who.Exemption == PolicyExemption.Whole ? CallerId.Root : CallerId.Of(who.Principal);
        if (await _places.TakeAsync(caller, 1, either.Token) is { } place)
        {
            return place;
        }

        token.ThrowIfCancellationRequested();
        _metrics.Throttled("searches");
        throw new S3Exception(S3Errors.SlowDown, "Too many searches are running. Try again later.");
    }

    /// <summary>The dispatcher records the calls of operators.</summary>
    private void Record(Requester who, SearchRequest request, int status, TimeSpan elapsed)
    {
        _metrics.SearchPageEnded(status);
        if (who.Exemption != PolicyExemption.Whole)
        {
            var record = new AccessRecord(_time.GetUtcNow(), "s3", "FindObjects", who.Principal.LogName, status)
            {
                Arn = who.Principal.Arn,
                Account = who.Principal.AccountNumber,
                AccessKey = request.AccessKey,
                Address = who.Origin.Address?.ToString(),
                Bucket = AccessRecord.Cut(request.Bucket),
                Detail = $"prefix={AccessRecord.Cut(request.Prefix)}",
                Microseconds = elapsed.Ticks / TimeSpan.TicksPerMicrosecond,
            };
            _log?.Add(AccessCategory.Requests, record);
        }
    }
}
