using System.Net;
using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>
/// Makes single attempts to send the versions of a key to one destination, and stores the outcomes with them. A further
/// attempt at a version goes on with its next part. One caller at a time.
/// </summary>
internal sealed class VersionSender(ReplicaDestination to)
{
    /// <summary>Larger versions need one of the target's slots, which bound the read buffers.</summary>
    private const int SmallBytesMax = 256 * 1024;

    /// <summary>Refusals that mostly concern every request, or that a repetition cures.</summary>
    private static readonly HashSet<string> Passing =
    [
        "AuthorizationHeaderMalformed", "ExpiredToken", "IncompleteBody", "InvalidAccessKeyId", "NotS3",
        "OperationAborted", "RequestTimeout", "RequestTimeTooSkewed", "ServiceUnavailable", "SignatureDoesNotMatch",
        "SlowDown",
    ];

    private (Guid Version, ulong Attributes, VersionUpload Upload)? _tried;
    private bool _hasFailed;

    public string Bucket => to.Bucket;

    private FeedServices Services => to.Services;

    private S3Target Target => to.Target;

    private string Path => to.Path;

    /// <summary>Adds S3's code to a fault, and makes a refusal of the version a rejection.</summary>
    public static Exception Classify(Exception fault)
    {
        string code = fault is S3ClientException { Code: { Length: <= 64 } named } ? $"{named}: " : "";
        string cause = code + TargetRetries.Describe(fault);
        return fault switch
        {
            S3ClientException refusal => IsFinal(refusal) ? new RejectedException(cause) : new IOException(cause),
            SourceFaultException { InnerException: S3.Errors.S3Exception { Error.Status: < 500 } } =>
                new RejectedException(cause),
            _ => fault,
        };
    }

    public RemoteCopy? CopyOf(ObjectVersion version) => to.CopyOf(version);

    /// <summary>Returns the version as it is now; null if it is gone.</summary>
    public async Task<ObjectVersion?> FindAsync(VersionRef version, CancellationToken token) =>
        (await Services.Metadata.FindVersionAsync(to.Source, to.Key, version, token)).OrAbsent();

    /// <summary>Returns false if the version is gone.</summary>
    /// <param name="mayHaveArrived">Whether an earlier worker may have sent it without storing that.</param>
    public async Task<bool> SendAsync(
        ObjectVersion version, ReplicationRule rule, bool mayHaveArrived, CancellationToken token)
    {
        ulong attributes = ReplicationRules.AttributesOf(version);
        bool isResumed = (_tried?.Version, _tried?.Attributes) == (version.ReferenceId, attributes);
        bool looks = !version.IsDeleteMarker && (mayHaveArrived || _hasFailed);
        _hasFailed = true;
        var current = looks ? (await FindCurrentAsync(token)).Answer : null;
        bool mayRepeat = CopyOf(version) is { Failure: null }
            || (rule.SendsDeletions && ReplicationState.Of(version).Copies is not []);
        var headers =
            ReplicaHeaders.Of(version, rule, Services.Time.GetUtcNow(), mayRepeat ? Services.Ids.NextId() : null);
        var put = new ClientRequest(HttpMethod.Put, Path) { Headers = headers };
        var upload = new VersionUpload(Services, Target, to.Source.Name, to.Key, version, put);
        string? id = current is not null && await upload.IsCopyAsync(current, token) ? current.VersionId : null;
        if (id is not null && !isResumed)
        {
            // An earlier attempt has sent the attributes of its time.
            await to.StoreAsync(version, new RemoteCopy(to.Hash, id, ~attributes, null), token);
            return await UpdateAsync(version, id, token);
        }

        if (!isResumed)
        {
            await AbortAsync();
            _tried = (version.ReferenceId, attributes, upload);
        }

        id ??= version.IsDeleteMarker ? await DeleteAsync(token) : await UploadAsync(version, token);
        if (id is not null)
        {
            await to.StoreAsync(version, new RemoteCopy(to.Hash, id, attributes, null), token);
        }

        _hasFailed = false;
        return id is not null;
    }

    /// <summary>
    /// Returns true if an imported version is there under its own id, as MinIO replicates it. It then counts as sent.
    /// </summary>
    public async Task<bool> TryAdoptAsync(ObjectVersion version, ReplicationRule rule, CancellationToken token)
    {
        if (version.SourceId is not { } id || !rule.IsMinio)
        {
            return false;
        }

        bool hasTags = false;
        try
        {
            if (await to.FindHeadAsync(id, token) is not { } head || head.VersionId != id)
            {
                return false;
            }

            hasTags = head.Headers.ContainsKey("x-amz-tagging-count");
        }
        catch (S3ClientException refusal) when (IsFinal(refusal))
        {
            if (!version.IsDeleteMarker || refusal.Status != HttpStatusCode.MethodNotAllowed)
            {
                return false;
            }
        }

        // The attributes there may be older.
        ulong attributes = ReplicationRules.AttributesOf(version);
        bool isPlain = attributes == 0 && !hasTags;
        await to.StoreAsync(version, new(to.Hash, id, isPlain ? attributes : ~attributes, null), token);
        return isPlain || await UpdateAsync(version, id, token);
    }

    /// <summary>Lets a delete marker count as sent, like one whose key the destination lacks.</summary>
    public ValueTask OmitAsync(ObjectVersion marker, CancellationToken token) =>
        to.StoreAsync(marker, new(to.Hash, "", ReplicationRules.AttributesOf(marker), null), token);

    /// <summary>
    /// Makes a version that has arrived pending again, so that older ones may go before it. Returns false unless it is
    /// current at a destination that keeps versions.
    /// </summary>
    public async Task<bool> TryReopenAsync(ObjectVersion version, CancellationToken token)
    {
        var (exists, current) = await FindCurrentAsync(token);
        bool isCurrent = version.IsDeleteMarker
            ? !exists
            : current is { VersionId: not ("" or "null") } && current.VersionId == CopyOf(version)?.VersionId;
        if (isCurrent)
        {
            await to.StoreAsync(version, new(to.Hash, null, ~ReplicationRules.AttributesOf(version), null), token);
        }

        return isCurrent;
    }

    /// <summary>Makes the current version pending again if a late upload of another one covers it there.</summary>
    public async Task ReopenCoveredAsync(string lateMark, CancellationToken token)
    {
        var (newest, _) = await Services.Feed.Replication.ListVersionsAsync(to.Source, to.Key, null, 1, token);
        if (newest is [var version, ..] && ReplicaHeaders.MarkOf(version) != lateMark
            && CopyOf(version) is { HasArrived: true } && (await FindCurrentAsync(token)).Answer?.Source == lateMark)
        {
            await to.StoreAsync(version, new(to.Hash, null, ~ReplicationRules.AttributesOf(version), null), token);
        }
    }

    /// <inheritdoc cref="HiddenCopy.UncoverAsync"/>
    public Task<bool> UncoverAsync(ObjectVersion current, CancellationToken token) =>
        HiddenCopy.UncoverAsync(to, current, token);

    /// <inheritdoc cref="HiddenCopy.CoverUndoneAsync"/>
    public Task<bool> CoverUndoneAsync(bool sendsMarkers, CancellationToken token) =>
        HiddenCopy.CoverUndoneAsync(to, sendsMarkers, token);

    /// <inheritdoc cref="VersionUpload.AbortAsync"/>
    public async Task AbortAsync()
    {
        await (_tried?.Upload.AbortAsync() ?? Task.CompletedTask);
        _tried = null;
    }

    /// <summary>Sends the tags and the lock of a version that has arrived. Returns true, like a sent version.</summary>
    /// <param name="id">See <see cref="RemoteCopy.VersionId"/>.</param>
    public async Task<bool> UpdateAsync(ObjectVersion version, string id, CancellationToken token)
    {
        // Without versions there, the key may hold a newer object by now.
        bool isThere = id is not ("" or "null") || await IsCurrentThereAsync(version, token);
        foreach (var put in isThere ? ReplicaHeaders.UpdatesOf(version, Path, id, Services.Time.GetUtcNow()) : [])
        {
            await Target.SendAsync(put, token);
        }

        await to.StoreAsync(version, new RemoteCopy(to.Hash, id, ReplicationRules.AttributesOf(version), null), token);
        return true;
    }

    /// <summary>Stores a failure, unless an operator has skipped the version meanwhile.</summary>
    public async Task FailAsync(ObjectVersion version, string? cause, bool isOvertaken, CancellationToken token)
    {
        if ((CopyOf(version) is { } listed && listed == Failed(listed))
            || await FindAsync(VersionRef.Of(version), token) is not { } present)
        {
            return;
        }

        if ((CopyOf(present) ?? new RemoteCopy(to.Hash, null, 0, null)) is { IsSkipped: false } copy)
        {
            await to.StoreAsync(version, Failed(copy), token);
        }

        RemoteCopy Failed(RemoteCopy former) => (isOvertaken || former.IsOvertaken) && !former.HasArrived
            ? (former with { Failure = cause, Attributes = 0 }).AsOvertaken()
            : former with { Failure = cause };
    }

    /// <summary>A slow upload check reports its refusal of a Complete under the status 200.</summary>
    private static bool IsFinal(S3ClientException refusal) => !Passing.Contains(refusal.Code)
        && ((int)refusal.Status is (>= 400 and < 500 and not (408 or 429)) or 501
            || refusal.Code is "ContentRejected" or "EntityTooLarge");

    /// <summary>An object without the mark, or a hidden one, is the version's if no other was written here.</summary>
    private async Task<bool> IsCurrentThereAsync(ObjectVersion version, CancellationToken token) =>
        (await FindCurrentAsync(token)).Answer?.Source is { } mark
            ? mark == ReplicaHeaders.MarkOf(version)
            : (await Services.Metadata.FindObjectAsync(to.Source, to.Key, token)).OrAbsent()?.Number == version.Number;

    /// <summary>A target that hides its objects from these keys counts as having an unknown one.</summary>
    public async Task<(bool Exists, S3Target.Answer? Answer)> FindCurrentAsync(CancellationToken token)
    {
        try
        {
            return (true, await Target.SendAsync(new ClientRequest(HttpMethod.Head, Path), token));
        }
        catch (S3ClientException refusal) when (IsFinal(refusal))
        {
            return (refusal.Status != HttpStatusCode.NotFound, null);
        }
    }

    /// <summary>A second marker would only feed a loop between two stores, so an absent key gets none.</summary>
    private async Task<string> DeleteAsync(CancellationToken token)
    {
        if ((await FindCurrentAsync(token)).Exists)
        {
            return (await Target.SendAsync(new ClientRequest(HttpMethod.Delete, Path), token)).VersionId;
        }

        try
        {
            // A missing bucket and a proxy without a route answer 404 as well, but then also to this.
            var listing = new ClientRequest(HttpMethod.Get, to.Bucket) { Query = [("max-keys", "0")] };
            await Target.SendAsync(listing, token);
            return "";
        }
        catch (S3ClientException refusal) when (refusal.Code == "AccessDenied")
        {
            return "";
        }
    }

    /// <summary>Returns the version's id at the destination; null if the version is gone.</summary>
    private async Task<string?> UploadAsync(ObjectVersion version, CancellationToken token)
    {
        string? id = null;
        try
        {
            if (version.SizeBytes > SmallBytesMax)
            {
                await AttemptLimits.HoldAsync(Target.Slots, PutAsync, token);
            }
            else
            {
                await PutAsync();
            }

            Services.Metrics.Replicated(to.Known.Name, version.SizeBytes);
            return id;
        }
        catch (SourceFaultException fault) when (fault.IsGone)
        {
            return null;
        }
        catch (Exception fault) when (Classify(fault) is RejectedException)
        {
            // A later attempt needs new headers, because a retention may have ended.
            await AbortAsync();
            throw;
        }
        catch (Exception fault) when (fault is not SourceFaultException)
        {
            Target.Unanswered.Add(
                Services.Feed.Replication.ShardOf(to.Source, to.Key),
                new(to.Source, to.Key, ReplicaHeaders.MarkOf(version), Services.Time.GetUtcNow()));
            throw;
        }

        async Task PutAsync() => id = await _tried!.Value.Upload.SendAsync(token);
    }
}
