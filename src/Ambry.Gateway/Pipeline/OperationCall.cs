using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// One S3 operation as the rules see it: the caller, the arguments, and the resources that authorization found. It has
/// no transport, so a rule that takes it serves requests and workers alike. Arguments go by the names of their headers,
/// as they do in policies. Not thread safe: one thread at a time.
/// </summary>
internal abstract class OperationCall(RequestIds ids, Owners owners, Permissions permissions, CancellationToken aborted)
{
    private S3Request? _request;
    private S3Target? _target;
    private S3Operation? _operation;
    private S3Authentication? _authentication;
    private BucketRecord? _approved;
    private ObjectPath? _path;
    private NamedSource? _source;
    private FormUpload? _upload;

    public RequestIds Ids { get; } = ids;

    /// <summary>Resolves owners for display.</summary>
    public Owners Owners { get; } = owners;

    public Permissions Permissions { get; } = permissions;

    /// <summary>The access settings of the requested bucket.</summary>
    public BucketAccess Access { get; set; } = BucketAccess.Default;

    /// <summary>Only for a worker in this process.</summary>
    public PolicyExemption Exemption { get; init; }

    public ReplicaKind Replica { get; set; }

    public Prefetched? Prefetched { get; set; }

    /// <summary>Null without rate limits, and for a worker.</summary>
    public CallRates? Rates { get; set; }

    /// <summary>The version that a DeleteObject concerns, if only another site has it so far.</summary>
    public ObjectVersion? Unarrived { get; set; }

    /// <summary>Null until a policy takes part in a decision.</summary>
    public RequestKeys? Keys { get; set; }

    /// <summary>Null for a request of IAM or STS.</summary>
    public AccessAudit? Audit { get; init; }

    public Principal Caller => Authentication.Principal;

    /// <summary>Whether the request is known to belong to the S3 Control API.</summary>
    public bool IsControl => _request is not null && S3ControlRows.IsControl(_request, Target);

    public CancellationToken Aborted { get; } = aborted;

    /// <summary>
    /// The request as operations see it, with a presigned URL's header parameters restored as headers.
    /// </summary>
    public S3Request Request
    {
        get => _request ?? throw NotYet(nameof(Request));
        set => _request = value;
    }

    public S3Target Target
    {
        get => _target ?? throw NotYet(nameof(Target));
        set => _target = value;
    }

    public S3Operation Operation
    {
        get => _operation ?? throw NotYet(nameof(Operation));
        set => _operation = value;
    }

    public S3Authentication Authentication
    {
        get => _authentication ?? throw NotYet(nameof(Authentication));
        set => _authentication = value;
    }

    /// <summary>Set only for PostObject.</summary>
    public FormUpload Upload
    {
        get => _upload ?? throw NotYet(nameof(Upload));
        set => _upload = value;
    }

    /// <summary>For the log line of a request that may have failed early.</summary>
    public virtual string OperationName => _operation?.Name ?? "-";

    /// <summary>For an object without a Cache-Control of its own; null for none.</summary>
    public string? DefaultCacheControl { get; set; }

    /// <summary>Null if the request failed before this step, like the other known parts.</summary>
    public S3Target? KnownTarget => _target;

    public S3Operation? KnownOperation => _operation;

    public S3Authentication? KnownAuthentication => _authentication;

    public NamedSource? KnownSource => _source;

    /// <summary>The requested bucket if it exists, even when access is denied. Only for logs and metrics.</summary>
    public BucketRecord? FoundBucket { get; set; }

    /// <summary>Whether the request needed an ACL's grant.</summary>
    public bool IsAllowedByAcl { get; set; }

    /// <summary>The whole size of the object that is read.</summary>
    public long? ObjectSizeBytes { get; set; }

    /// <summary>The path as sent, for error documents.</summary>
    public string Resource => _target?.RawPath ?? "/";

    /// <summary>The caller's account.</summary>
    public string Owner => Authentication.Principal.Account;

    /// <summary>The authorized bucket, as of the time of authorization.</summary>
    public BucketRecord Approved
    {
        get => _approved ?? throw NotYet(nameof(Approved));
        set => _approved = value;
    }

    /// <summary>The name of the authorized bucket; null when there is none.</summary>
    public string? ApprovedName => _approved?.Name;

    /// <summary>The authorized source; set only for a copy.</summary>
    public NamedSource Source
    {
        get => _source ?? throw NotYet(nameof(Source));
        set => _source = value;
    }

    /// <summary>
    /// Identifies the exact authorized bucket to the store. A body may take hours to arrive, and the bucket name may
    /// belong to another owner by then.
    /// </summary>
    public BucketRef Bucket => Approved.Ref;

    /// <summary>The authorized object.</summary>
    public ObjectPath Path
    {
        get => _path ?? throw NotYet(nameof(Path));
        set => _path = value;
    }

    /// <summary>The bucket name as sent, for documents and for look-ups before authorization.</summary>
    public string BucketName => Target.Bucket ?? throw NotYet(nameof(BucketName));

    /// <summary>
    /// The owner of the bucket. Every version records it, even if its ACL names another owner: a metadata store
    /// rebuilt from blobs takes a bucket's owner from its objects.
    /// </summary>
    public string BucketOwner => Approved.Owner;

    /// <summary>The caller's access key, for the log line of a request that may have failed early.</summary>
    public virtual string AccessKey => _authentication?.Credential?.LogName ?? "-";

    /// <summary>The body as it arrives.</summary>
    public abstract Stream Input { get; }

    /// <summary>The body, once opened.</summary>
    public S3BodyStream? Body { get; set; }

    /// <summary>The version asked for; null for the current one.</summary>
    public string? VersionId => Target.Query["versionId"];

    public abstract ClientOrigin FindOrigin(GatewayOptions options);

    /// <summary>Each decision reads them. Unlike the origin, they need no parsing of a listed proxy's header.</summary>
    public virtual ForwardingHeaders FindClaims(GatewayOptions options) => FindOrigin(options).Claimed;

    /// <summary>The value of aws:referer, aws:useragent or s3:tlsversion; null if the transport has none.</summary>
    public abstract string? FindTransportKey(string name);

    /// <summary>Reports a result, such as the encryption that was chosen, by the name of its header.</summary>
    /// <param name="value">Null withdraws it.</param>
    public abstract void Answer(string name, string? value);

    /// <summary>
    /// Authorizes an action; null when denied. The pipeline authorizes the resources in the request head; handlers
    /// authorize those they discover later.
    /// </summary>
    public ObjectPath? Ask(string action, ReadOnlyMemory<byte> key) =>
        Permissions.Decide(this, action, TargetFor(key)).Grant is { } grant ? ObjectPath.Of(grant, Approved) : null;

    /// <exception cref="S3Exception">AccessDenied.</exception>
    public ObjectPath Require(string action, ReadOnlyMemory<byte> key) =>
        ObjectPath.Of(Permissions.Require(this, action, TargetFor(key)), Approved);

    /// <summary>An object of the authorized bucket, or the bucket itself for an empty key.</summary>
    public AccessTarget TargetFor(ReadOnlyMemory<byte> key) => new(Approved, Access, new Resource(Approved.Name, key));

    /// <summary>
    /// A request header; null when absent or empty, because some clients send empty headers for absent ones.
    /// </summary>
    public string? Header(string name)
    {
        var value = Request.Headers[name];
        return string.IsNullOrWhiteSpace(value) ? null : value;
    }

    /// <summary>A query parameter; null when absent or empty.</summary>
    public string? Parameter(string name)
    {
        var value = Target.Query[name];
        return string.IsNullOrEmpty(value) ? null : value;
    }

    private static InvalidOperationException NotYet(string what) =>
        new($"{what} is asked for before the pipeline has found it.");
}
