using System.Text;
using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.S3.Operations;

namespace Ambry.Gateway.Search;

/// <summary>
/// Decides on the single objects of a search. No decision depends on the values in the filter, so neither a count nor
/// the time of a page reveals what the caller may not read. Not thread safe.
/// </summary>
/// <param name="listing">Has just been authorized.</param>
internal sealed class SearchRights(Requester who, InProcessCall listing, SearchStep step)
{
    private const string PrefixKey = "s3:prefix";

    /// <summary>A decision that has not read the prefix is the same for every folder.</summary>
    private readonly bool _checksFolders = listing.Keys?.HasRead(PrefixKey) == true;

    private readonly bool _checksObjects = step.Filter.ReadsDetails && who.Exemption != PolicyExemption.Whole
        && (Permissions.HasPolicies(listing.Caller, listing.Access) || listing.Access.HasAcls
            || listing.Owner != listing.BucketOwner);

    /// <summary>The listing's own condition keys must not decide about its objects.</summary>
    private readonly InProcessCall _reader =
        new(who, Stream.Null, listing.Ids, listing.Owners, listing.Permissions, listing.Aborted)
        {
            Request = listing.Request,
            Target = listing.Target,
            Operation = S3OperationTable.Find(S3OperationKind.HeadObject),
            Authentication = listing.Authentication,
            Approved = listing.Approved,
            Access = listing.Access,
        };

    private (ReadOnlyMemory<byte> Name, bool IsAllowed) _folder;

    public bool DifferByObject => _checksFolders || _checksObjects;

    public bool ReadTags => _checksObjects && listing.Access.DependsOnObject(listing.Caller);

    /// <summary>
    /// S3 shows all keys below a prefix that may be listed. A search also leaves out the folders that the caller could
    /// not open, because a policy for home folders commonly allows the prefixes above them.
    /// </summary>
    public bool MayList(ReadOnlyMemory<byte> key)
    {
        var folder = key[..(key.Span.LastIndexOf((byte)'/') + 1)];
        if (!_checksFolders || folder.Length <= step.Prefix.Length)
        {
            return true;
        }

        if (!folder.Span.SequenceEqual(_folder.Name.Span))
        {
            var keys = ConditionValues.Empty.With(PrefixKey, Encoding.UTF8.GetString(folder.Span));
            _folder = (folder, MayListWith(keys) || MayListWith(keys.With("s3:delimiter", "/")));
        }

        return _folder.IsAllowed;
    }

    /// <summary>Whether the caller could read all that the filter tests. HEAD needs the key of SSE-C.</summary>
    public bool MayTest(ReadOnlyMemory<byte> key, ObjectVersion version)
    {
        var (filter, target) = (step.Filter, listing.TargetFor(key) with { Version = version });
        return (filter.Tags.Count == 0 || May("s3:GetObjectTagging")) && (!filter.ReadsHeaders
            || (Envelope.Of(version.Fields)?.Kind != EncryptionKind.Customer && May("s3:GetObject")));

        bool May(string action) => !_checksObjects || Allows(_reader, action, target);
    }

    private static bool Allows(InProcessCall call, string action, in AccessTarget target)
    {
        // A page outlasts the matching budget of one request. Its time limit bounds the work instead.
        call.Keys = null;
        return call.Permissions.Decide(call, action, target).Grant is not null;
    }

    private bool MayListWith(ConditionValues keys) =>
        Allows(listing, "s3:ListBucket", listing.TargetFor(default) with { Keys = keys });
}
