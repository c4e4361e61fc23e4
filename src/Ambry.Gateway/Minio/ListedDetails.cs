using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Minio;

/// <param name="Details">Null for a common prefix and a delete marker.</param>
internal readonly record struct DetailedItem(VersionListItem Item, XmlDetails? Details);

/// <summary>
/// Adds metadata and tags to one page of a listing, as far as the caller may read them for each object. A client takes
/// an entry without tags for an untagged object, so the listing fails instead if the caller could destroy that object.
/// </summary>
internal sealed class ListedDetails(IObjectStore store, S3Call call)
{
    /// <summary>The page ends early beyond this many characters of details.</summary>
    private const int LengthMax = 256 * 1024;

    /// <summary>Each of these may be a request to the source of an import.</summary>
    private const int RemoteItemsMax = 64;

    private readonly bool _isOfVersions = call.Operation.Kind == S3OperationKind.ListObjectVersions;

    /// <summary>The listing's own condition keys, such as s3:prefix, must not decide about its objects.</summary>
    private readonly S3Call _reader = new(call.Http, call.Ids, call.Owners, call.Permissions)
    {
        Request = call.Request,
        Target = call.Target,
        Operation = S3OperationTable.Find(S3OperationKind.HeadObject),
        Authentication = call.Authentication,
        Approved = call.Approved,
        Access = call.Access,
    };

    /// <summary>As at MinIO, the first version of ListObjects has no details.</summary>
    public static bool AreAsked(S3Call call) =>
        call.Parameter("metadata") == "true" && call.Operation.Kind != S3OperationKind.ListObjects;

    /// <summary>Returns the entries, and how many listed items they cover. A vanished object has no entry.</summary>
    public async Task<(List<DetailedItem> Entries, int Covered)> ReadAsync(IEnumerable<VersionListItem> listed)
    {
        await call.Shares!.AdmitWorkAsync(call, 8 * LengthMax);
        List<DetailedItem> entries = [];
        var (covered, length, remote) = (0, 0, 0);
        foreach (var batch in listed.Chunk(ItemCalls.ConcurrencyMax).TakeWhile(_ => remote < RemoteItemsMax))
        {
            remote += batch.Count(item => item.Version?.ReferenceId == Guid.Empty);
            foreach (var whole in await Task.WhenAll(batch.Select(CompleteAsync)))
            {
                if (whole is { } item)
                {
                    var details = item.Version is { IsDeleteMarker: false } version ? Describe(item, version) : null;

                    // Once the budget for policies is spent, every decision is a denial. The next page has a new one.
                    if (length > LengthMax || _reader.Keys?.Budget.IsExceeded == true)
                    {
                        return covered > 0 ? (entries, covered) : throw new S3Exception(S3Errors.AccessDenied);
                    }

                    entries.Add(new(item, details));
                    length += details is null ? 0 : LengthOf(details);
                }

                covered++;
            }
        }

        return (entries, covered);
    }

    private static int LengthOf(XmlDetails details) =>
        details.Tags.Length + details.Metadata.Sum(pair => (2 * pair.Key.Length) + pair.Value.Length);

    /// <summary>`mc find` compares names exactly, in the spelling that Go gives to headers.</summary>
    private static string Capitalize(string name) =>
        string.Concat(name.Select((c, at) => at == 0 || name[at - 1] == '-' ? char.ToUpperInvariant(c) : c));

    /// <summary>XML has no form for these two characters, and one entry must not spoil the page.</summary>
    private static KeyValuePair<string, string> Pair(string name, string value) =>
        new(name, value.AsSpan().ContainsAny('\uFFFE', '\uFFFF') ? HeaderValues.ToMailSafe(value) : value);

    /// <summary>
    /// A listing of objects drops the tags of large records, and that of an import's source has no details at all.
    /// </summary>
    private async Task<VersionListItem?> CompleteAsync(VersionListItem item)
    {
        if (item.Version is not { IsDeleteMarker: false } listed
            || (listed.ReferenceId != Guid.Empty && (_isOfVersions || listed.Tags.Count > 0)))
        {
            return item;
        }

        var target = call.TargetFor(item.Key) with { VersionId = _isOfVersions ? VersionIds.Format(listed) : null };
        var found = await target.InspectAsync(store, call.Aborted);
        return found.Error != ObjectError.None ? null
            : item with { Version = found.Value!.Version with { Parts = [] } };
    }

    private XmlDetails Describe(VersionListItem item, ObjectVersion version)
    {
        bool mayRead = May(item, "s3:GetObject", "s3:GetObjectVersion");
        bool showsTags = version.Tags.Count == 0 || May(item, "s3:GetObjectTagging", "s3:GetObjectVersionTagging");
        if ((!showsTags || (!mayRead && version.UserMetadata.Count > 0)) && MayDestroy(item))
        {
            string action = (item.IsLatest ? "s3:GetObject" : "s3:GetObjectVersion") + (showsTags ? "" : "Tagging");
            call.Permissions.Withheld.Note(new(call.BucketName, call.Caller.Arn ?? call.Caller.Name, action));
            throw new S3Exception(
                S3Errors.AccessDenied,
                $"A listing with metadata needs {action} for the objects that its caller may delete for good.");
        }

        var tags = version.Tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}");
        return new(mayRead ? MetadataOf(item, version) : [], showsTags ? string.Join('&', tags) : "");
    }

    private List<KeyValuePair<string, string>> MetadataOf(VersionListItem item, ObjectVersion version)
    {
        List<KeyValuePair<string, string>> all =
        [
            .. version.Headers.Select(pair => Pair(pair.Key.ToLowerInvariant(), pair.Value)),
            .. version.UserMetadata.Select(pair => Pair(Capitalize(ObjectMetadata.UserPrefix + pair.Key), pair.Value)),
        ];
        if (Envelope.Of(version.Fields)?.Kind is { } kind)
        {
            string name = EncryptionHeaders.Name + (kind == EncryptionKind.Customer ? "-customer-algorithm" : "");
            all.Add(new(Capitalize(name), kind == EncryptionKind.Kms ? "aws:kms" : "AES256"));
        }

        var held = ObjectLock.Of(version);
        if (held.Retention is { } retention && May(item, "s3:GetObjectRetention"))
        {
            all.Add(new(LockValues.ModeHeader, LockValues.FormatMode(retention.IsCompliance)));
            all.Add(new(LockValues.UntilHeader, LockValues.FormatDate(retention.Until)));
        }

        if (held.LegalHold is { } isOn && May(item, "s3:GetObjectLegalHold"))
        {
            all.Add(new(LockValues.LegalHoldHeader, LockValues.FormatHold(isOn)));
        }

        return all;
    }

    /// <summary>With versioning, only a deletion by id is final, and only a listing of versions shows ids.</summary>
    private bool MayDestroy(VersionListItem item) => !call.Permissions.Withheld.HasUndo(call.Approved) && May(
        call.Approved.Versioning == VersioningMode.Enabled ? item with { IsLatest = false } : item,
        "s3:DeleteObject",
        "s3:DeleteObjectVersion");

    /// <summary>A request can name the current version by its key or by its id.</summary>
    private bool May(VersionListItem item, string action, string? ofVersion = null)
    {
        var target = call.TargetFor(item.Key) with { Version = item.Version };
        return (item.IsLatest && Allows(action, target)) || (_isOfVersions
            && Allows(ofVersion ?? action, target with { VersionId = VersionIds.Format(item.Version!) }));
    }

    private bool Allows(string action, in AccessTarget target) =>
        call.Permissions.Decide(_reader, action, target).Grant is not null;
}
