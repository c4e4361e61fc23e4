using Ambry.Access;
using Ambry.Gateway.Pipeline;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Limits;

/// <summary>
/// Applies the rate limits to one request. It looks its rules up for each slice, so a running transfer follows a
/// change. Not thread safe.
/// </summary>
internal sealed class CallRates(RateLimits limits, GatewayMetrics metrics)
{
    /// <summary>Narrowest first, so that a key beyond its limit spends nothing of its user's.</summary>
    private readonly List<Subject> _subjects = [];
    private int _admitted;

    /// <summary>Returns null while the gateway has no limits.</summary>
    /// <param name="accessKey">Only of a verified signature; null for an anonymous caller.</param>
    public static CallRates? Of(GatewayOptions options, GatewayMetrics metrics, Principal who, string? accessKey)
    {
        if (options.RateLimits is not { IsOn: true } limits)
        {
            return null;
        }

        var rates = new CallRates(limits, metrics);
        if (accessKey is not null)
        {
            var caller = CallerId.Of(who);
            rates._subjects.Add(new(RateRule.Key, who.ParentKey ?? accessKey));
            rates._subjects.Add(new(RateRule.User, caller.User));
            rates._subjects.Add(new(RateRule.Account, caller.Account));
        }

        return rates;
    }

    /// <summary>Call it after authorization, so that a stranger cannot spend a bucket's allowance.</summary>
    public CallRates WithBuckets(OperationCall call)
    {
        if (call.ApprovedName is { } bucket && !_subjects.Exists(one => one.Scope == RateRule.Bucket))
        {
            var source = call.KnownSource?.Path.Bucket.Name ?? bucket;
            _subjects.Add(new(RateRule.Bucket, bucket, IsRead: source == bucket));
            if (source != bucket)
            {
                _subjects.Add(new(RateRule.Bucket, source, IsWritten: false));
            }
        }

        return this;
    }

    /// <summary>Counts the request where it is not yet counted. Returns the refusal, or null.</summary>
    public S3Exception? Admit(bool isUpload = false, bool isDownload = false)
    {
        for (; _admitted < _subjects.Count; _admitted++)
        {
            var (scope, id, _, _) = _subjects[_admitted];
            if (limits.Find(scope, id) is { } rule
                && ((isUpload ? rule.Upload : isDownload ? rule.Download : null)?.IsBacklogged() == true
                    || rule.Requests?.TryTake() == false))
            {
                metrics.Throttled(scope);
                return new S3Exception(S3Errors.SlowDown, $"The rate limit of this {scope} is exceeded.");
            }
        }

        return null;
    }

    public S3Exception? Admit(S3Call call) => Admit(call.IsUpload, call.Operation.Kind == S3OperationKind.GetObject);

    /// <summary>Waits in place of a refusal, which would break off a response that has begun.</summary>
    public async ValueTask WaitAsync(CancellationToken token)
    {
        foreach (var subject in _subjects)
        {
            await (limits.Find(subject.Scope, subject.Id)?.Requests?.TakeAsync(1, token) ?? default);
        }
    }

    public bool LimitsBytes(bool isUpload) => _subjects.Exists(subject => Find(subject, isUpload) is not null);

    /// <summary>The result owns the content.</summary>
    public Stream Pace(Stream content, bool isUpload) =>
        LimitsBytes(isUpload) ? new PacedStream(this, content, isUpload) : content;

    /// <summary>A copy that moves bytes is a download from its source and an upload to its target.</summary>
    public Stream PaceCopy(Stream content) => Pace(Pace(content, isUpload: false), isUpload: true);

    private Rate? Find(Subject subject, bool isUpload) =>
        (isUpload ? subject.IsWritten : subject.IsRead) && limits.Find(subject.Scope, subject.Id) is { } rule
            ? isUpload ? rule.Upload : rule.Download
            : null;

    private readonly record struct Subject(string Scope, string Id, bool IsRead = true, bool IsWritten = true);

    /// <summary>Passes bytes on only after they are counted, so a client gains nothing by disconnecting.</summary>
    private sealed class PacedStream(CallRates rates, Stream content, bool isUpload) : ForwardStream
    {
        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var length = buffer.Length;
            foreach (var subject in rates._subjects)
            {
                length = Math.Min(length, rates.Find(subject, isUpload)?.Slice ?? length);
            }

            var count = await content.ReadAsync(buffer[..length], cancellationToken);
            for (var i = 0; count > 0 && i < rates._subjects.Count; i++)
            {
                await (rates.Find(rates._subjects[i], isUpload)?.TakeAsync(count, cancellationToken) ?? default);
            }

            return count;
        }

        public override ValueTask DisposeAsync() => content.DisposeAsync();
    }
}
