using Ambry.Access.Acls;
using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>The attributes of the resource and the request that rules may use.</summary>
/// <param name="Owner">The canonical id of the account that owns the bucket or IAM resource; null when the bucket does
/// not exist or the request names none.</param>
public readonly record struct Facts(string? Owner)
{
    public IRequestContext? Context { get; init; }

    /// <summary>The bucket's policy or the role's trust policy.</summary>
    public Policy? Policy { get; init; }

    /// <summary>The switches of the bucket and of its account together.</summary>
    public PublicAccessBlock Block { get; init; }

    /// <summary>Null when ACLs are disabled or the bucket has the default.</summary>
    public Acl? BucketAcl { get; init; }

    /// <summary>The ACL of the existing object; null when ACLs are disabled or the object has the default.</summary>
    public Acl? ObjectAcl { get; init; }

    /// <summary>Whether the request creates an object, so that WRITE on the bucket covers its ACL and tags.</summary>
    public bool IsUpload { get; init; }

    /// <summary>Whether an ask of <see cref="UndoActions"/> is about all keys that begin with its key.</summary>
    public bool IsForPrefix { get; init; }

    /// <summary>The account that began the multipart upload that the request names; null without one.</summary>
    public string? Initiator { get; init; }

    /// <summary>Shared by the decisions of one request; null gives this decision its own.</summary>
    public MatchBudget? Budget { get; init; }

    /// <summary>All resources of a request that names many. It saves work and changes no decision.</summary>
    public ResourceBatch? Batch { get; init; }
}
