using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Sites.Group;

namespace Ambry.Sites.Wire;

/// <summary>
/// Checks the parts of a message that its JSON contract leaves open: null items, ranges and lengths. A group is stored
/// as it arrives, so a bad one would outlast the call. Pure.
/// </summary>
internal static class SiteMessages
{
    /// <summary>The metadata store's limits for the name of a bucket, and for other texts.</summary>
    private const int NameBytesMax = 255;
    private const int TextBytesMax = 16 * 1024;

    /// <summary>A position among tombstones is a key with a prefix, escapes and a version.</summary>
    private const int PositionBytesMax = (2 * ObjectKey.MaxBytes) + 32;

    public static bool IsValid(object? part) => part switch
    {
        null => false,
        SiteHeader header => header.Restores >= 0 && IsAbsentOrValid(header.Seen) && IsAbsentOrValid(header.Issued),
        HistoryMark mark => mark.Restores is >= 0 and < int.MaxValue,
        Invitation invitation => AreValid(invitation.Addresses),
        JoinReply reply => IsValid(reply.Group) && reply.Group.Find(reply.Number) is not null,
        SiteGroup group => AreValid(group.Members) && group.Find(group.Primary) is not null,
        SiteMember member => member is { Number: > 0 and <= byte.MaxValue, Addresses.Count: > 0 }
            && AreValid(member.Addresses),
        SiteProgress progress => progress.Merged.Values.Append(progress.Heads).All(IsCursor),
        SitePage page => AreValid(page.Entries) && IsAbsentOrValid(page.Next)
            && !(page.Standing.RestoredFrom < DateTimeOffset.UnixEpoch),
        SiteEntry entry => IsValid(entry.Bucket) && IsKey(entry.Key),
        ScanPosition position => position.Key is not { Length: > PositionBytesMax },
        FindRequest request => AreValid(request.Names),
        ContentRequest request => request.Ranges.All(range => IsValid(range?.Name)),
        VersionKey name => IsValid(name.Bucket) && IsKey(name.Key),
        HeldRequest request => IsValid(request.Bucket) && request.Names.All(name => IsKey(name?.Key)),
        ControlRequest request => IsAbsentOrValid(request.Group),
        ControlPage page => IsValid(page.Group) && AreValid(page.Buckets) && AreValid(page.Settings),
        ControlChange { Kind: ChangeKind.CreateBucket } change => IsName(change.Name) && IsValid(change.Created),
        ControlChange change => Enum.IsDefined(change.Kind) && IsAbsentOrValid(change.Bucket),
        BucketRequest request => Enum.IsDefined(request.Step) && IsValid(request.Bucket),
        BucketEntry entry => IsName(entry.Name) && IsAbsentOrValid(entry.State),
        BucketState state => IsTime(state.Created) && AreValid(state.Settings.Values)
            && IsShort(state.Creator) && IsShort(state.Region),
        BucketKey key => IsName(key.Name) && IsTime(key.Created),
        _ => true,
    };

    private static bool IsAbsentOrValid(object? part) => part is null || IsValid(part);

    private static bool AreValid(IEnumerable<object?> parts) => parts.All(IsValid);

    private static bool IsCursor(string? text) => text is not null && FeedCursor.TryParse(text) is not null;

    private static bool IsKey(byte[]? key) => key is { Length: > 0 and <= ObjectKey.MaxBytes };

    private static bool IsName(string name) => Encoding.UTF8.GetByteCount(name) is > 0 and <= NameBytesMax;

    private static bool IsShort(string text) => Encoding.UTF8.GetByteCount(text) <= TextBytesMax;

    private static bool IsTime(long milliseconds) =>
        milliseconds >= 0 && milliseconds < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
