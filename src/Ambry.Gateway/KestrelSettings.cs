using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Ambry.Gateway;

/// <summary>The Kestrel settings that the pipeline depends on.</summary>
internal static class KestrelSettings
{
    // All three exceed the S3 limits, so that an oversized request still gets a proper error document.
    private const int RequestLineBytesMax = S3Target.TargetLengthMax + (8 * 1024);
    private const int HeadersBytesMax = 64 * 1024;

    // Each metadata item may be a header, and 2 KB of metadata holds at most 1,024 name-value pairs.
    private const int HeadersMax = 1_100;

    // How far the object reader may run ahead of a slow client. Half of it is still in flight when a fast client gets
    // its next slice.
    private const long ResponseBufferBytesMax = 128 * 1024;

    // A window of 1 MiB per stream lets an upload saturate a high-latency link. The connection window holds several, so
    // that a stalled stream does not block the others.
    private const int StreamWindowBytes = 1024 * 1024;
    private const int ConnectionWindowBytes = 4 * StreamWindowBytes;

    public static void Apply(KestrelServerOptions kestrel, GatewayOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.AllowSynchronousIO = false;

        // Decode one character per byte and encode as UTF-8, so that metadata is returned exactly as it was sent.
        kestrel.RequestHeaderEncodingSelector = name =>
            ConnectionHeader.HasName(name) ? ConnectionHeader.Encoding : Encoding.Latin1;
        kestrel.ResponseHeaderEncodingSelector = _ => Encoding.UTF8;
        var limits = kestrel.Limits;
        limits.MaxRequestBodySize = null;
        limits.MaxRequestLineSize = RequestLineBytesMax;
        limits.MaxRequestHeaderCount = HeadersMax;
        limits.MaxRequestHeadersTotalSize = HeadersBytesMax;
        limits.MaxResponseBufferSize = ResponseBufferBytesMax;
        limits.Http2.InitialStreamWindowSize = StreamWindowBytes;
        limits.Http2.InitialConnectionWindowSize = ConnectionWindowBytes;
        limits.Http2.MaxRequestHeaderFieldSize = RequestLineBytesMax;
        limits.MinRequestBodyDataRate = new MinDataRate(options.BodyBytesPerSecondMin, options.BodyRateGracePeriod);
    }
}
