using Ambry.S3.Errors;

namespace Ambry.Import.Sources;

/// <summary>A source did not supply something. A client of a fall-back gets 503 for it.</summary>
/// <param name="message">A clause for an operator, without secrets.</param>
/// <param name="shown">The client's error, if it may name the cause.</param>
internal sealed class SourceException(SourceFault fault, string message, S3Exception? shown = null)
    : IOException(message, shown)
{
    public SourceFault Fault { get; } = fault;

    public static SourceException Refused(string message) => new(SourceFault.Refused, message);

    public static SourceException Damaged(string message) => new(SourceFault.Damaged, message);

    /// <summary>A fault whose message names no path or host, so that the client gets it too.</summary>
    public static SourceException Shown(SourceFault fault, string message) =>
        new(fault, message, new S3Exception(S3Errors.ServiceUnavailable, $"The object cannot be imported: {message}."));

    /// <param name="cause">See <see cref="SourceVersion.Obstacle"/>.</param>
    public static SourceException Unreadable(string cause) => Shown(
        SourceFault.Refused, $"{cause}; import it from a running MinIO, as docs/operations/minio-drives.md shows");

    public static SourceException Changed() => new(SourceFault.Changed, "it changed at the source while it was read");
}

internal enum SourceFault
{
    /// <summary>This object or bucket cannot be imported; others may be.</summary>
    Refused,

    /// <summary>The version's content contradicts its size or its digests, so no client may get it.</summary>
    Damaged,

    /// <summary>The version or bucket is no longer as it was listed.</summary>
    Changed,

    /// <summary>The source stayed away, or no longer takes the keys.</summary>
    Unavailable,
}
