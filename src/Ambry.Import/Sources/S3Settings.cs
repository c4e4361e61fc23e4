using System.Net;
using System.Net.Http.Headers;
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
    private readonly HashSet<string> _servers = [];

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

        bool isMinio = IsNamed("MinIO") || await RefusesAsMinioAsync(token);
        if (await ReadAsync("policy", isNeeded: true, token) is { } body
            && Encoding.UTF8.GetString(body).Trim() is ['{', ..] policy)
        {
            if (isMinio)
            {
                SettingRewrites.AddMinioPolicy(_found, policy);
            }
            else
            {
                _found.Documents.Add((BucketDocumentKind.Policy, policy));
            }
        }

        await NoteLeftOutAsync(token);

        _found.Unknown.UnionWith(Documents.Where(one => _unread.Contains(one.Name)).Select(one => one.Kind));
        if (_unread.Contains("policy"))
        {
            _found.Unknown.Add(BucketDocumentKind.Policy);
        }

        bool Has(BucketDocumentKind kind) => _found.Documents.Exists(document => document.Kind == kind);
        var assumed = new SourceBucket(
            bucket,
            Has(BucketDocumentKind.Versioning) || _unread.Contains("versioning"),
            Has(BucketDocumentKind.ObjectLock),
            Has(BucketDocumentKind.Encryption))
        {
            IsMinio = isMinio,
            IsSeaweed = IsNamed("SeaweedFS"),
            IsGoogle = IsNamed("UploadServer"),
            CountsTags = isMinio || IsNamed("AmazonS3"),
        };
        SourceBucket probed = await new S3Rights(calls, _found).ProbeAsync(assumed, token);
        if (probed.HasVersions && _found.Unknown.Remove(BucketDocumentKind.Versioning))
        {
            const string Enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
            _found.Documents.Insert(0, (BucketDocumentKind.Versioning, Enabled));
        }

        return _found with { Bucket = probed };
    }

    private bool IsNamed(string server) => _servers.Any(name => name.StartsWith(server, StringComparison.Ordinal));

    private void NoteServer(HttpResponseHeaders? headers)
    {
        if (headers is not null && headers.NonValidated.TryGetValues("Server", out var value))
        {
            _servers.Add($"{value}");
        }
    }

    /// <summary>
    /// A proxy replaces the header Server, and other stores imitate MinIO's health routes. Only MinIO refuses this
    /// prefix with a code of its own, whatever the keys may do.
    /// </summary>
    private async Task<bool> RefusesAsMinioAsync(CancellationToken token)
    {
        try
        {
            var request = new ClientRequest(HttpMethod.Get, bucket)
            {
                Query = [("list-type", "2"), ("max-keys", "1"), ("prefix", "./")],
            };
            await calls.RunOnObjectAsync(bucket, stop => calls.Client.SendAsync(request, stop), token);
            return false;
        }
        catch (Exception fault) when (fault is S3ClientException or SourceException { Fault: SourceFault.Refused })
        {
            return fault is S3ClientException { Code: "XMinioInvalidResourceName" or "XMinioInvalidObjectName" };
        }
    }

    private async Task NoteLeftOutAsync(CancellationToken token)
    {
        foreach ((string name, string root) in LeftOut)
        {
            if (await FindAsync(name, root, isNeeded: false, token) is { } document && document.Value.Trim() != "")
            {
                _found.LeaveOut(name);
            }
        }

        XElement? acl = await FindAsync("acl", "AccessControlPolicy", isNeeded: false, token);
        XElement? ownership = await FindAsync("ownershipControls", "OwnershipControls", isNeeded: false, token);
        if (acl?.Descendants().Where(one => one.Name.LocalName == "Grantee").DistinctBy(one => one.Value).Count() > 1
            || (ownership is not null && !ownership.Value.Contains("BucketOwnerEnforced", StringComparison.Ordinal)))
        {
            _found.LeftOut.Add(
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
                    NoteServer(response.Headers);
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
            NoteServer(refusal.Headers);
            if (isNeeded && refusal.Status != HttpStatusCode.NotFound && !S3Calls.IsUnsupported(refusal))
            {
                _unread.Add(name);
                _found.Differences.Add(
                    (Waivers.Settings, $"its {name} configuration cannot be read: {S3Calls.Describe(refusal)}"));
            }

            return null;
        }
    }
}
