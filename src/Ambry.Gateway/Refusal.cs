namespace Ambry.Gateway;

/// <summary>Why a caller was denied access.</summary>
public enum Refusal
{
    /// <summary>The request had no credentials.</summary>
    NoProof,

    /// <summary>The credentials are unknown, altered or expired.</summary>
    WrongProof,

    /// <summary>The token lacks the required right.</summary>
    TooLittle,

    /// <summary>
    /// The request named a non-local host on a listener that allows only local unauthenticated access.
    /// </summary>
    ForeignHost,

    /// <summary>A web page sent it.</summary>
    WebPage,

    /// <summary>It had no secret, and came through a proxy or to a port that is known to be published.</summary>
    Proxy,
}
