using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>A request to perform an action on a resource.</summary>
/// <param name="Action">The policy action name: "s3:GetObject", or an operator action with the prefix "ambry:".</param>
public readonly record struct Ask(string Action, Resource Resource)
{
    /// <summary>For an ask that a person typed: the reason why no request would make it, or null.</summary>
    public string? FindFault() => (S3Actions.Find(Action)?.Scope, Resource.Bucket, Resource.Key.IsEmpty) switch
    {
        (S3Scope.Account, null, true) or (S3Scope.Bucket, not null, true) or (S3Scope.Object, not null, false) => null,
        (S3Scope.Account, _, _) => $"{Action} applies to the resource *",
        (S3Scope.Bucket, _, _) => $"{Action} applies to a bucket, without a key",
        (S3Scope.Object, _, _) => $"{Action} applies to an object: name it as bucket/key",
        (_, not null, _) when UndoActions.AreNamedBy(Action) => null,
        (_, null, _) when Action.Split(':') is ["iam" or "sts" or "kms", not ""] => null,
        _ => $"{Action} is not an action on this resource; actions have names such as s3:GetObject and s3:ListBucket",
    };
}
