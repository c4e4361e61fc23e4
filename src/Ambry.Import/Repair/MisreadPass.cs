using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Passes;
using Ambry.S3.Errors;

namespace Ambry.Import.Repair;

/// <summary>
/// One walk over all versions, which repairs the misread ones and records the rest. It needs no position, because a
/// repaired version costs the next walk one look-up. Used once.
/// </summary>
internal sealed class MisreadPass(
    ImportServices services, MisreadScope scope, Pass<MisreadState> pass, VersionRepair repair)
{
    private const int Parallel = 4;

    /// <summary>Half of the findings that a status can have.</summary>
    private const int NamesMax = 100;

    private MisreadState _state = new(scope.Id) { Repaired = pass.State.Repaired };

    private MisreadCheck Check => services.Misreads;

    public async ValueTask RunAsync(CancellationToken token)
    {
        IReadOnlyList<BucketRecord> buckets = await services.Metadata.ListBucketsAsync(token);
        foreach (BucketRecord bucket in buckets)
        {
            var versions = services.Metadata.WalkVersionsAsync(bucket, VersionWalk.All, token)
                .Where(item => MisreadCheck.MayBeImported(item.Version!))
                .Select(item => new StoredContent(services, bucket, new ObjectKey(item.Key), item.Version!));
            await OrderedWork.RunAsync(versions, Parallel, RepairAsync, CountAsync, token);
        }

        // Undo comes last, so that it has the versions that were deleted or restored during the walk.
        var deleted = (await services.Metadata.Trash.ListBucketsAsync(token)).Select(one => one.Record);
        bool hasWrongTrash = await buckets.Concat(deleted).ToAsyncEnumerable().AnyAsync(HasWrongTrashAsync, token);
        _state = _state with { HasEnded = true, HasWrongTrash = hasWrongTrash };
        if (!_state.IsClear() && services.Sources.Own?.Marks is { } marks && !marks.Has(DriveMarks.Misread))
        {
            await marks.SetAsync(DriveMarks.Misread, token);
        }

        await pass.SaveAsync(_ => _state);
    }

    private async Task<Result> RepairAsync(StoredContent listed, CancellationToken token)
    {
        try
        {
            // The replacement fails if a client changes the version's key or encryption first.
            while (await Check.IsSuspectAsync(scope, listed, isRemoved: false, token)
                && await listed.ReloadAsync(token) is { } stored && await Check.IsWrongAsync(scope, stored, token))
            {
                if (await services.Metadata.Settings.FindAsync(SharedNames.Group, token) is not null)
                {
                    await MarkAsync(stored.Bucket, token);
                }

                if (await repair.RunAsync(stored, token))
                {
                    return new Result(listed, IsRepaired: true, Cause: null);
                }
            }

            return new Result(listed, IsRepaired: false, Cause: null);
        }
        catch (Exception fault) when (fault is IOException or S3Exception or InvalidDataException)
        {
            return new Result(listed, IsRepaired: false, fault.Message.TrimEnd('.'));
        }
    }

    /// <summary>Other sites have the same bytes, and no receipts. The bucket's setting reaches them.</summary>
    private async Task MarkAsync(BucketRecord bucket, CancellationToken token)
    {
        if (!(await services.Store.FindBucketAsync(bucket.Ref, token)).Require().HasSetting(BucketSettingNames.Misread))
        {
            (await services.Store.SetBucketSettingAsync(bucket.Ref, BucketSettingNames.Misread, (byte[])[1], token))
                .Require();
        }
    }

    private async Task CountAsync(Result result)
    {
        _state = _state with { Checked = _state.Checked + 1, Repaired = _state.Repaired + (result.IsRepaired ? 1 : 0) };
        if (result.IsRepaired)
        {
            services.Metrics.Found(ImportCounters.Repaired);
        }

        if (result.Cause is { } cause)
        {
            _state = _state with
            {
                Wrong = _state.Wrong + 1,
                Names = [.. _state.Names.Append($"{result.Stored}: {cause}").Take(NamesMax)],
                HasWrongCopies = _state.HasWrongCopies || !result.Stored.Version.IsImported,
            };
        }

        if (!pass.State.HasEnded)
        {
            await pass.ReachAsync(_ => _state);
        }
    }

    private async ValueTask<bool> HasWrongTrashAsync(BucketRecord bucket, CancellationToken token)
    {
        try
        {
            await foreach (TrashRow row in services.Metadata.Trash.WalkAsync(new TrashRange(bucket, default), token))
            {
                var stored = new StoredContent(services, bucket, row.Key, row.Version);
                if (MisreadCheck.MayBeImported(row.Version)
                    && await Check.IsSuspectAsync(scope, stored, isRemoved: true, token)
                    && await Check.IsWrongAsync(scope, stored, token))
                {
                    return true;
                }
            }

            return false;
        }
        catch (Exception fault) when (fault is IOException or S3Exception or InvalidDataException)
        {
            // Unknown keeps the guard on, and the next pass looks again.
            return true;
        }
    }

    /// <param name="Cause">Why it stays wrong or unchecked; null if it is right.</param>
    private sealed record Result(StoredContent Stored, bool IsRepaired, string? Cause);
}
