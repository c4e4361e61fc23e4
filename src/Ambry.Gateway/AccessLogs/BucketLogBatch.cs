using System.Buffers;
using Ambry.Metadata;
using Ambry.S3.Xml;

namespace Ambry.Gateway.AccessLogs;

/// <summary>The lines of one future log object. <see cref="BucketLogs"/> guards it until it is closed.</summary>
internal sealed class BucketLogBatch(BucketRecord source, DateTimeOffset beganAt)
{
    public BucketRecord Source => source;

    public DateTimeOffset BeganAt => beganAt;

    public DateTime Day => beganAt.UtcDateTime.Date;

    public ArrayBufferWriter<byte> Content { get; } = new();

    public int LineCount { get; set; }

    public bool IsClosed { get; set; }

    public LoggingTarget? Target { get; set; }

    /// <summary>Chosen at the first attempt, so that a retry cannot deliver the lines under a second key.</summary>
    public string? Key { get; set; }
}
