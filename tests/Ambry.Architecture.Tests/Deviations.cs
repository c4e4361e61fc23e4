namespace Ambry.Architecture.Tests;

/// <summary>A place where an answer differs from AWS's on purpose.</summary>
internal sealed record Deviation(string Subject, string Aws, string Here, string Why);

/// <summary>The deviations that the compatibility page lists.</summary>
internal static class Deviations
{
    public static readonly Deviation[] All =
    [
        new(
            "Inventories",
            "Up to 1,000 for a bucket, also as ORC and into another account's bucket",
            "Up to 32, as CSV or Parquet, into a bucket of the same owner",
            "Each is one of a bucket's 64 settings, and is delivered like a server access log"),
        new(
            "Access to a bucket",
            "The owner, and the principals that policies and ACLs name",
            "Also the store's root account. Unsigned requests get 403 for a missing bucket",
            "An operator must be able to manage all data, and strangers need not learn bucket names"),
        new(
            "Public access block of a new bucket",
            "All four switches are on",
            "None is stored; the bucket is private until a policy or an ACL opens it",
            "Applications for self-hosted stores set a public policy right after creating their bucket"),
        new(
            "Principals in a stored policy",
            "Rewritten to ARNs, or to unique ids after a deletion",
            "The text stays as sent; a deleted principal's grant still ends",
            "Tools compare the text"),
        new(
            "Conditions on ACLs, encryption and storage class",
            "Compare the text of a header",
            "Judge [the stored version](access.md#conditions-on-new-attributes), also for defaults and parts",
            "Another spelling must not pass a Deny"),
        new("The canned ACL aws-exec-read", "Grants READ to EC2", "400", "There is no such grantee"),
        new(
            "Encryption of a new bucket",
            "SSE-S3 is the default, and SSE-C is blocked",
            "No default: GetBucketEncryption answers 404. SSE-C is allowed until the bucket blocks it",
            "An operator must first keep a copy of the key ring; clients of other stores expect SSE-C to work"),
        new(
            "KMS keys",
            "Key policies and `kms:` permissions apply; requests need Signature Version 4",
            "Any signed request that may access the object may use its key. A key in use cannot be deleted",
            "Keys belong to the operator; see [encryption.md](encryption.md)"),
        new(
            "DSSE-KMS, MFA delete, directory buckets",
            "Available",
            "Requests for them answer NotImplemented",
            "A success would promise a protection or a kind of bucket that is not there"),
        new(
            "Storage classes",
            "Differ in price and medium",
            "The class is stored and shown; GLACIER, DEEP_ARCHIVE and the classes of special buckets answer "
            + "InvalidStorageClass",
            "Every tier is readable at once, and clients of archive classes would need RestoreObject"),
        new(
            "Creating a bucket",
            "Repeated in us-east-1: 200. The location is required in other regions and refused in that one",
            "409 if the repetition has tags, object ownership or another ACL. The store's own location is always "
            + "optional",
            "The existing bucket would not get the settings; there is only one region"),
        new(
            "Unknown word in the query of a write",
            "Ignored",
            "PUT, POST and DELETE with a bare `?something` answer NotImplemented",
            "A newer SDK's write to a sub-resource must not overwrite or delete the object"),
        new(
            "Copies of whole objects",
            "Up to 5 GB; the ETag is the MD5 of the bytes",
            "CopyObject has no size limit and keeps the source's ETag and parts. A part copied from a multipart "
            + "object has a digest of that object's ETag",
            "A copy shares the source's bytes and takes constant time; a new MD5 would need a full read"),
        new(
            "Checksum at CompleteMultipartUpload, if the upload has no algorithm",
            "Ignored",
            "Stored if the parts confirm it. A wrong value in the object's own algorithm (CRC64NVME by default) "
            + "answers BadDigest; others are ignored",
            "That mismatch proves that the object is not the client's file"),
        new(
            "Checksum in the query of a presigned URL",
            "`x-amz-*` parameters count as headers",
            "In version 4 it is not compared if it is that of an empty body or comes with "
            + "`x-amz-sdk-checksum-algorithm`, unless it is a signed header",
            "SDKs compute that checksum before they know the body, so every upload would fail"),
        new(
            "`Content-Type`, `Cache-Control` and the like in the query of a version 4 URL",
            "Ignored",
            "They count unless the request has the header",
            "The signer asked for them"),
        new(
            "Dates in the conditions of a copy",
            "A malformed date and `x-amz-copy-source-if-modified-since` in the future are ignored",
            "A malformed date answers InvalidArgument, and a future one 412",
            "An ignored condition would overwrite the target"),
        new(
            "A private ACL where ACLs are off",
            "PutBucketAcl answers AccessControlListNotSupported",
            "PutBucketAcl and PutObjectAcl answer 200",
            "The bucket or object is private, as the client asked"),
        new(
            "`x-amz-bypass-governance-retention` in a bucket without object lock",
            "400",
            "Ignored",
            "Clean-up code written for other stores always sends it"),
        new(
            "Encoded words (RFC 2047) in metadata",
            "Decoded before they are stored",
            "The same for UTF-8, ISO-8859-1 and US-ASCII. The value stays as sent if it is malformed, or if its text "
            + "has control characters or outer spaces",
            "A response header could not return that text"),
        new(
            "Cache headers",
            "`Vary` only on allowed CORS requests; errors have no `Cache-Control`",
            "`Vary` on every answer of a bucket with CORS rules; `no-store` on errors",
            "A CDN would serve an answer without CORS headers to a page, or a 404 for an object that now exists"),
        new(
            "`encoding-type=url`",
            "A space is `+`",
            "A space is `%20`",
            "Some clients decode `+` as a space and some do not; all decode `%20`"),
        new(
            "`+` in a path",
            "A space",
            "A plus. A website redirects to the key with spaces if only that one exists. Decode an event's key "
                + "before you put it into a URL",
            "Clients of other stores send a plus unescaped, and stored keys must stay reachable"),
        new(
            "Keys in server access logs",
            "Percent-encoded twice for most operations, by users' reports",
            "Encoded once, so a query must decode once",
            "AWS documents one encoding, and existing logs have it"),
        new(
            "`start-after` beside a continuation token",
            "Not returned",
            "Returned as `StartAfter`; the token decides",
            "AWS's API reference promises it, and Ceph's s3-tests demand it"),
        new(
            "The status of PutBucketInventoryConfiguration",
            "204",
            "200",
            "AWS's API model has 200, and the canary of release 0.3.0 demands it"),
        new(
            "Deleting a missing key without versioning",
            "DeleteObjects sends an event for it",
            "No event",
            "Events come from the change feed, and nothing has changed"),
        new(
            "Filters of notifications",
            "Must be percent-encoded",
            "Match both decoded and as written. Rules overlap only if their texts do",
            "Stored rules keep their events"),
        new(
            "A notification rule for an unknown target",
            "Accepted with `x-amz-skip-destination-validation`",
            "InvalidArgument; the header skips only the test event",
            "The feed keeps events only for a defined target"),
        new(
            "Replication rules without `Filter` whose prefixes overlap",
            "InvalidRequest",
            "Accepted; each destination gets a version once",
            "Release 0.3.0 accepts them, and they do no harm"),
        new(
            "A replication destination without versioning",
            "InvalidRequest",
            "Accepted with [a warning](bucket-replication.md); it keeps no history",
            "Several stores have no versioning"),
        new(
            "NUL in keys",
            "Accepted",
            "400 without an error document",
            "Kestrel refuses `%00` in a path before the gateway sees the request"),
    ];

    /// <summary>Extensions, and behaviour that AWS leaves open.</summary>
    public static readonly string[] Notes =
    [
        "RenameObject works in every bucket (AWS: directory buckets). Both keys "
            + "exist for a moment, because they can be in different shards. A client token is remembered while the "
            + "object has the new key.",
        "Appending with `x-amz-write-offset-bytes` works in the same buckets. The object keeps the metadata "
            + "of its first write, and its checksum only if that is a CRC.",
        "With versioning, an append makes a new version. A rename makes a new version of the new key and a delete "
            + "marker for the old one; older versions stay where they are.",
        "Websites have a listener of their own, and differ in [a few responses](websites.md#requests).",
        "An upload with an object lock needs no Content-MD5 or checksum header (AWS: 400), because several backup "
            + "programs send neither.",
        "DeleteObject and DeleteObjects apply conditions on size and time in every bucket (AWS: directory "
            + "buckets).",
        "The loser of a race between conditional writes gets 412 or 404 and need not retry. Only a copy whose "
            + "source keeps changing gets 409.",
        "Signature Version 2 is accepted, as in AWS's older regions, and must cover every sub-resource. "
            + "`s3.oldUrlLifeMax`, if set, limits the life of its URLs; `0s` refuses the version everywhere.",
        "A write gets the default retention, versioning and object ownership that hold when its body ends, and its ACL "
            + "must pass the bucket's public access block of that moment. If the bucket began to encrypt meanwhile, a "
            + "plaintext write answers 503, which SDKs repeat. A multipart upload keeps the owner, ACL and encryption "
            + "of its creation. An append meets the block when it begins.",
        "An `upload-id-marker` may name an upload that has ended. It is refused if it is malformed, or if it belongs "
            + "to another key among the first 1,000 uploads of the listing.",
        "The query of a presigned URL may carry any header that an operation reads. A header that contradicts a "
            + "condition, `Content-MD5` or an `x-amz-*` parameter answers InvalidArgument. Version 2 ignores `Range`, "
            + "`Cache-Control`, `Content-Disposition`, `-Encoding` and `-Language` there, because it does not sign "
            + "them.",
        "These harmless forms are accepted, although AWS refuses them: a replication rule with `Filter` and no "
            + "`Priority`, a notification's filter rule without `Value`, an empty `encoding-type`, and the deletion "
            + "of a malformed version id.",
        "A bucket with object lock and no default retention may replicate into one without object lock. The log and "
            + "`ambryctl target test` warn that its locked versions will fail.",
        "An unknown parameter without a value may name a newer operation. It answers NotImplemented in a write, in a "
            + "request of an AWS SDK, and alone in a signed request for a bucket. Links may carry any word, and "
            + "any read may carry names that begin with `x-`.",
        "TagResource and UntagResource answer SlowDown while another gateway changes tags. In a group of sites, send "
            + "them to one site, because each rewrites the set that its site knows.",
        "Version 2 refuses a signed value that could be read as two parameters, such as `a&versionId=b`.",
        "Checksum algorithms, types and modes may have any letter case. Storage classes, canned ACLs, directives, "
            + "lock modes and encryption algorithms in another case are refused, except as "
            + "[in MinIO's place](minio.md#requests-that-only-minio-takes).",
        "[Notifications](notifications.md) and [replication](bucket-replication.md) go to targets that an operator "
            + "defines. A replica has a version id and a time of its own.",
        "Unfinished multipart uploads stay unless `s3.abandonedUploadsAfter` is set.",
        "A browser form is refused if a second file follows the first, or if its policy has no condition on "
            + "the bucket.",
        "As at AWS, keys are never normalised (`//`, `..` and `%2F` are part of a key), and a Range header "
            + "with several ranges returns the whole object.",
    ];
}
