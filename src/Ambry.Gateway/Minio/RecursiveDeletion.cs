using System.Text;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Minio;

/// <summary>
/// One DELETE with x-minio-force-delete. It removes versions one by one, as the caller could with single requests, and
/// ends at the first refusal. A page is authorized whole before any of it is removed.
/// </summary>
internal sealed class RecursiveDeletion(IObjectStore store, SiteRules sites, S3Call call, ItemCalls items)
{
    private const int PageItems = 250;

    /// <summary>A listed version and its call, with a key of the greatest length.</summary>
    private const int ItemBytes = 12 * 1024;

    /// <summary>A rule may replicate removals, and would then empty the backup too, which MinIO does not.</summary>
    private bool IsProtected =>
        BucketLock.Of(call.Approved) is not null || call.Approved.HasSetting(BucketSettingNames.Replication);

    /// <summary>Removes the key and the folder of that name: "a" and "a/b", but not "ab".</summary>
    public async Task DeletePrefixAsync()
    {
        if (IsProtected)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest, "A bucket with object lock or replication rules takes no forced deletion.");
        }

        if (ChangeConditions.Evaluated[S3OperationKind.DeleteObject].Any(name => call.Header(name) is not null))
        {
            throw MinioRequests.Refuse(MinioRequests.ForceDelete, " with a condition");
        }

        await PrepareAsync();
        var key = call.Target.Key;
        bool isFolder = key.Span[^1] == '/';
        await DeleteAllAsync(isFolder ? key : (byte[])[.. key.Span, (byte)'/'], isExact: false);
        if (!isFolder)
        {
            await DeleteAllAsync(key, isExact: true);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }

    /// <summary>Tries the usual deletion first, so that all its other refusals come before any removal.</summary>
    public async Task DeleteBucketAsync(OperationHandlers usual)
    {
        try
        {
            await usual.HandleAsync(call);
        }
        catch (S3Exception refusal) when (refusal.Error == S3Errors.BucketNotEmpty)
        {
            if (!MinioRequests.IsOn(call, MinioRequests.ForceDelete))
            {
                throw;
            }

            call.Permissions.Require(call, "s3:ForceDeleteBucket", call.TargetFor(default));
            if (IsProtected || call.Approved.HasSetting(BucketSettingNames.Fallback))
            {
                throw new S3Exception(
                    S3Errors.BucketNotEmpty,
                    "A bucket with object lock, replication rules or an import's fall-back is not emptied by force.");
            }

            await PrepareAsync();
            await DeleteAllAsync(prefix: default, isExact: false);
            await usual.HandleAsync(call);
        }
    }

    private async Task PrepareAsync()
    {
        // The right to replicate was checked for one key only.
        if (call.Replica != ReplicaKind.None)
        {
            throw MinioRequests.Refuse(MinioRequests.ForceDelete, " for replicas");
        }

        await call.Shares!.AdmitWorkAsync(call, PageItems * ItemBytes);
        await sites.PrepareListingAsync(call);
    }

    private async Task DeleteAllAsync(ReadOnlyMemory<byte> prefix, bool isExact)
    {
        var unlistable = isExact ? null : call.Permissions.HideAbsence(call, call.TargetFor(prefix));
        var query = new VersionListQuery(prefix, Delimiter: default, KeyMarker: default, null, PageItems);
        while (true)
        {
            var page = (await store.ListVersionsAsync(call.Bucket, query, call.Aborted)).Require(call);
            VersionListItem[] found = [.. page.Items.Where(item => !isExact || item.Key.Length == prefix.Length)];
            if (unlistable is not null && found.Any(item => item.Key.Length > call.Target.Key.Length))
            {
                // With single requests, this caller could delete only the keys that it knows.
                throw unlistable;
            }

            await DeletePageAsync(found);
            if (!page.IsTruncated || found.Length < page.Items.Count)
            {
                return;
            }

            string marker = ListObjectVersionsHandler.MarkerOf(found[^1].Version!);
            query = query with
            {
                KeyMarker = found[^1].Key,
                VersionMarker = VersionIds.TryParse(marker, out var name) ? name.Version : null,
                VersionIdMarker = marker,
            };
        }
    }

    private async Task DeletePageAsync(VersionListItem[] page)
    {
        var allowed = new InProcessCall[page.Length];
        await items.ForEachAsync(Enumerable.Range(0, page.Length), async at => allowed[at] = await items.AuthorizeAsync(
            new(S3OperationKind.DeleteObject, call.BucketName, Encoding.UTF8.GetString(page[at].Key.Span))
            {
                VersionId = VersionIds.Format(page[at].Version!, call.Approved.Versioning),
            }));
        await items.ForEachAsync(allowed.GroupBy(item => item.Target.KeyText), async versions =>
        {
            // Oldest first, so that no earlier version of the page becomes current.
            foreach (var item in versions.Reverse())
            {
                await items.ChangeAsync(item, () => DeleteAsync(item));
            }
        });
    }

    private async Task<string?> DeleteAsync(InProcessCall item)
    {
        var request = new DeleteObjectRequest(item.BucketOwner, item.VersionId, Condition: default);
        var deleted = await sites.DeleteAsync(store, item, item.Path, request, item.Unarrived);
        return deleted.WasAbsent(request.Condition) ? item.VersionId : deleted.Require(item).VersionId;
    }
}
