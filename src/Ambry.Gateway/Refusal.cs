namespace Ambry.Gateway;

/// <summary>Why a request was not answered to who sent it.</summary>
public enum Refusal
{
    /// <summary>It showed nothing.</summary>
    NoProof,

    /// <summary>What it showed is not known, was changed, or has ended.</summary>
    WrongProof,

    /// <summary>Its token may do less.</summary>
    TooLittle,

    /// <summary>It named another host than this machine, where only this machine is answered without a proof.</summary>
    ForeignHost,

    /// <summary>A web page sent it.</summary>
    WebPage,
}
