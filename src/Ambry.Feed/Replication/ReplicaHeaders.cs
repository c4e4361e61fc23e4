using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Client;
using Ambry.S3.Locks;
using Ambry.S3.Names;

namespace Ambry.Feed.Replication;

/// <summary>Describes a version in the headers and documents of S3's requests. Pure.</summary>
internal static class ReplicaHeaders
{
    /// <summary>Holds the source's reference id, by which a retry finds out whether the version has arrived.</summary>
    public const string Source = UserPrefix + SourceName;

    /// <summary>Differs for each further copy of a version, which a client's CopyObject does not achieve.</summary>
    public const string Repeat = UserPrefix + RepeatName;

    private const string UserPrefix = "x-amz-meta-";
    private const string SourceName = "ambry-source";
    private const string RepeatName = "ambry-repeat";

    /// <summary>AWS's limit. A version without room for the mark goes without it, and may arrive twice.</summary>
    private const int UserBytesMax = 2048;

    public static string MarkOf(ObjectVersion version) => $"{version.ReferenceId:n}";

    /// <summary>The mark of the version that a replica is a copy of; null for another version.</summary>
    public static string? FindOriginal(ObjectVersion version) => ReplicationState.Of(version).IsReplica
        ? version.UserMetadata.FirstOrDefault(pair => pair.Key == SourceName).Value
        : null;

    /// <summary>Whether an object there could not have got a mark.</summary>
    public static bool LacksRoom(S3Target.Answer head) =>
        head.Headers.Where(pair => pair.Key.StartsWith(UserPrefix, StringComparison.Ordinal))
            .Sum(pair => pair.Key.Length + pair.Value.Length) + $"{Source}{Guid.Empty:n}".Length > UserBytesMax;

    /// <summary>Whether an object there has the version's lock.</summary>
    public static bool HasLockOf(S3Target.Answer head, ObjectVersion version, DateTimeOffset now) =>
        (head.Headers.GetValueOrDefault(LockValues.LegalHoldHeader) == LockValues.FormatHold(true))
            == (ObjectLock.Of(version).LegalHold == true)
        && (RetentionOf(version, now) is not { } own
            || (head.Headers.GetValueOrDefault(LockValues.ModeHeader) == LockValues.FormatMode(own.IsCompliance)
                && head.Headers.GetValueOrDefault(LockValues.UntilHeader) == LockValues.FormatDate(own.Until)));

    /// <summary>The requests that bring the tags and the lock of a copy up to date.</summary>
    /// <param name="id">Empty if the destination keeps no versions.</param>
    public static IEnumerable<ClientRequest> UpdatesOf(
        ObjectVersion version, string path, string id, DateTimeOffset now) =>
        from one in DocumentsOf(version, now)
        let body = Encoding.UTF8.GetBytes(one.Document.ToString(SaveOptions.DisableFormatting))
        select new ClientRequest(HttpMethod.Put, path)
        {
            Query = [(one.Selector, ""), ("versionId", id is "" ? null : id)],
            Headers = [("content-md5", Convert.ToBase64String(MD5.HashData(body)))],
            Body = body,
        };

    /// <summary>For PutObject and CreateMultipartUpload.</summary>
    /// <param name="repeat">The value of <see cref="Repeat"/>; null for none.</param>
    public static List<(string, string)> Of(
        ObjectVersion version, ReplicationRule rule, DateTimeOffset now, Guid? repeat)
    {
        var user = version.UserMetadata.Where(pair => pair.Key is not (SourceName or RepeatName))
            .Select(pair => (UserPrefix + pair.Key, IsPlain(pair.Value)
                ? pair.Value
                : $"=?UTF-8?B?{Convert.ToBase64String(Encoding.UTF8.GetBytes(pair.Value))}?="))
            .ToList();
        (string, string)[] marks = [(Source, MarkOf(version)), (Repeat, $"{repeat:n}")];
        foreach (var mark in marks.Take(repeat is null ? 1 : 2))
        {
            bool hasRoom = user.Append(mark).Sum(pair => pair.Item1.Length + pair.Item2.Length) <= UserBytesMax;
            user.AddRange(hasRoom ? [mark] : []);
        }

        var (kind, held) = (Envelope.Of(version.Fields)?.Kind, ObjectLock.Of(version));
        var retention = RetentionOf(version, now);
        (string Name, string? Value)[] optional =
        [
            (StorageClasses.HeaderName, rule.StorageClass),
            ("x-amz-server-side-encryption", kind is null ? null : kind == EncryptionKind.Kms ? "aws:kms" : "AES256"),
            ("x-amz-server-side-encryption-aws-kms-key-id", kind == EncryptionKind.Kms ? rule.KmsKeyId : null),
            (S3Target.TagsHeader, version.Tags.Count == 0 ? null : string.Join(
                '&', version.Tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}"))),
            (LockValues.ModeHeader, retention is { } mode ? LockValues.FormatMode(mode.IsCompliance) : null),
            (LockValues.UntilHeader, retention is { } until ? LockValues.FormatDate(until.Until) : null),
            (LockValues.LegalHoldHeader, held.LegalHold is { } isOn ? LockValues.FormatHold(isOn) : null),
        ];

        // Of two headers with one name, the later one counts.
        return
        [
            .. version.Headers.Select(header => (header.Key.ToLowerInvariant(), header.Value)),
            .. user,
            .. optional.Where(header => header.Value is not null).Select(header => (header.Name, header.Value!)),
        ];
    }

    /// <summary>The sub-resources that bring a replica's attributes up to date. A retention is never removed.</summary>
    private static IEnumerable<(string Selector, XElement Document)> DocumentsOf(
        ObjectVersion version, DateTimeOffset now)
    {
        XNamespace s3 = "http://s3.amazonaws.com/doc/2006-03-01/";
        var tags = version.Tags.Select(
            tag => new XElement(s3 + "Tag", new XElement(s3 + "Key", tag.Key), new XElement(s3 + "Value", tag.Value)));
        yield return ("tagging", new XElement(s3 + "Tagging", new XElement(s3 + "TagSet", tags)));
        if (ObjectLock.Of(version).LegalHold is { } isOn)
        {
            yield return ("legal-hold", new XElement(
                s3 + "LegalHold", new XElement(s3 + "Status", LockValues.FormatHold(isOn))));
        }

        if (RetentionOf(version, now) is { } retention)
        {
            yield return ("retention", new XElement(
                s3 + "Retention",
                new XElement(s3 + "Mode", LockValues.FormatMode(retention.IsCompliance)),
                new XElement(s3 + "RetainUntilDate", LockValues.FormatDate(retention.Until))));
        }
    }

    /// <summary>Whether a header carries the value unchanged. A form can store any text.</summary>
    private static bool IsPlain(string value) =>
        value.All(c => c is (>= ' ' and <= '~') or '\t') && value.AsSpan().Trim().Length == value.Length;

    /// <summary>S3 refuses a date that has passed by the time it arrives.</summary>
    private static Retention? RetentionOf(ObjectVersion version, DateTimeOffset now) =>
        ObjectLock.Of(version).Retention is { } retention && retention.Until > now.AddSeconds(10) ? retention : null;
}
