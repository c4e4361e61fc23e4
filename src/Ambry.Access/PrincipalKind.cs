namespace Ambry.Access;

/// <summary>The kind of a caller.</summary>
public enum PrincipalKind
{
    /// <summary>The request carried no credentials.</summary>
    Anonymous,

    /// <summary>Authenticated by an access key.</summary>
    User,

    /// <summary>Authenticated as an operator, which gives no access to stored data.</summary>
    Operator,

    /// <summary>A service with its own blobs, authenticated by the handle API key.</summary>
    Service,

    /// <summary>The bearer of a URL that a service signed.</summary>
    SignedUrl,
}
