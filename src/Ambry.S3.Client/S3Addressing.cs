namespace Ambry.S3.Client;

/// <summary>Where a request names its bucket.</summary>
public enum S3Addressing
{
    /// <summary>In the path, until the server demands virtual hosts.</summary>
    Auto,

    Path,

    /// <summary>In the host name, unless the endpoint is an IP address or the bucket's name does not fit one.</summary>
    Virtual,
}
