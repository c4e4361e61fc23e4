using System.Net;
using System.Text;
using System.Xml.Linq;
using Ambry.Gateway.Documents;
using Ambry.Import.Setup;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>
/// Reads the settings of one bucket of an S3 source, and names those that this store lacks. Used once.
/// </summary>
internal sealed class S3Settings(S3Calls calls, string bucket)
{
    /// <summary>The policy is set last, because it may deny the other changes.</summary>
    private static readonly (BucketDocumentKind Kind, string Name, string Root)[] Documents =
    [
        (BucketDocumentKind.Versioning, "versioning", "VersioningConfiguration"),
        (BucketDocumentKind.ObjectLock, "object-lock", "ObjectLockConfiguration"),
        (BucketDocumentKind.Encryption, "encryption", "ServerSideEncryptionConfiguration"),
        (BucketDocumentKind.PublicAccessBlock, "publicAccessBlock", "PublicAccessBlockConfiguration"),
        (BucketDocumentKind.Tagging, "tagging", "Tagging"),
        (BucketDocumentKind.Cors, "cors", "CORSConfiguration"),
        (BucketDocumentKind.Lifecycle, "lifecycle", "LifecycleConfiguration"),
    ];

    private static readonly (string Name, string Root)[] LeftOut =
    [
        ("notification", "NotificationConfiguration"), ("replication", "ReplicationConfiguration"),
        ("website", "WebsiteConfiguration"), ("logging", "BucketLoggingStatus"),
    ];

    private readonly SourceSettings _found = new(new SourceBucket(bucket, false, false, false));
    private readonly HashSet<string> _unread = [];
    private string _server = "";

    private bool IsMinio => _server.StartsWith("MinIO", StringComparison.Ordinal);

    public async Task<SourceSettings> ReadAsync(CancellationToken token)
    {
        foreach ((BucketDocumentKind kind, string name, string root) in Documents)
        {
            if (await FindAsync(name, root, isNeeded: true, token) is { } document
                && SettingRewrites.Adapt(kind, document, _found.Notes) is { } adapted)
            {
                _found.Documents.Add((kind, adapted.ToString(SaveOptions.DisableFormatting)));
            }
        }

        if (await ReadAsync("policy", isNeeded: true, token) is { } body
            && Encoding.UTF8.GetString(body).Trim() is ['{', ..] policy)
        {
            string adapted = IsMinio ? SettingRewrites.AdaptMinioPolicy(policy, _found.Notes) : policy;
            _found.Documents.Add((BucketDocumentKind.Policy, adapted));
        }

        await NoteLeftOutAsync(token);

        // An unreadable setting may be there, and to assume so loses nothing.
        bool Has(BucketDocumentKind kind) => _found.Documents.Exists(document => document.Kind == kind);
        return _found with
        {
            IsMinio = IsMinio,
            Bucket = new SourceBucket(
                bucket,
                Has(BucketDocumentKind.Versioning) || _unread.Contains("versioning"),
                Has(BucketDocumentKind.ObjectLock),
                Has(BucketDocumentKind.Encryption))
            {
                IsSeaweed = _server.StartsWith("SeaweedFS", StringComparison.Ordinal),
                CountsTags = IsMinio || _server == "AmazonS3",
            },
        };
    }

    private async Task NoteLeftOutAsync(CancellationToken token)
    {
        foreach ((string name, string root) in LeftOut)
        {
            if (await FindAsync(name, root, isNeeded: false, token) is { } document && document.Value.Trim() != "")
            {
                _found.Notes.Add($"its {name} configuration is not imported");
            }
        }

        XElement? acl = await FindAsync("acl", "AccessControlPolicy", isNeeded: false, token);
        XElement? ownership = await FindAsync("ownershipControls", "OwnershipControls", isNeeded: false, token);
        if (acl?.Descendants().Where(one => one.Name.LocalName == "Grantee").DistinctBy(one => one.Value).Count() > 1
            || (ownership is not null && !ownership.Value.Contains("BucketOwnerEnforced", StringComparison.Ordinal)))
        {
            _found.Notes.Add(
                "the ACLs of the bucket and its objects are not imported; give those rights in its policy");
        }
    }

    /// <summary>Some stores answer an unknown sub-resource with a listing.</summary>
    private async Task<XElement?> FindAsync(string name, string root, bool isNeeded, CancellationToken token) =>
        await ReadAsync(name, isNeeded, token) is { } body && ResponseReader.TryParse(body) is { HasElements: true } xml
        && xml.Name.LocalName == root
            ? xml
            : null;

    private async Task<byte[]?> ReadAsync(string name, bool isNeeded, CancellationToken token)
    {
        try
        {
            return await calls.RunAsync(
                async stop =>
                {
                    var request = new ClientRequest(HttpMethod.Get, bucket) { Query = [(name, "")] };
                    using HttpResponseMessage response = await calls.Client.OpenAsync(request, stop);
                    _server = response.Headers.NonValidated.TryGetValues("Server", out var value) ? $"{value}" : "";
                    return await ResponseReader.ReadAsync(response, stop);
                },
                token);
        }
        catch (S3ClientException refusal) when (
            refusal.Code == "NoSuchBucket" || refusal.Status == HttpStatusCode.MovedPermanently)
        {
            throw SourceException.Refused(S3Calls.Describe(refusal));
        }
        catch (S3ClientException refusal)
        {
            if (isNeeded && refusal.Status != HttpStatusCode.NotFound && !S3Calls.IsUnsupported(refusal))
            {
                _unread.Add(name);
                _found.Problems.Add($"its {name} configuration cannot be read: {S3Calls.Describe(refusal)}");
            }

            return null;
        }
    }
}
