namespace Ambry.Gateway.InProcess;

/// <summary>What of a bucket's policy does not bind a worker that was authorized when it was set up.</summary>
public enum PolicyExemption
{
    None,

    /// <summary>The denials for clients from other addresses, pages or programs.</summary>
    Connection,

    Whole,
}
