using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Feed;

/// <summary>The state of one version at one destination of bucket replication. Immutable.</summary>
/// <param name="Destination">A hash of the target's id and the bucket there.</param>
/// <param name="VersionId">At the destination; empty if it keeps no versions, and null if nothing has arrived.</param>
/// <param name="Attributes">A hash of the tags and the lock that were last sent.</param>
/// <param name="Failure">Why the version or its attributes did not arrive; null if they did.</param>
public sealed record RemoteCopy(ulong Destination, string? VersionId, ulong Attributes, string? Failure)
{
    private const string Skipped = "skipped by an operator: ";
    private const string Overtaken = "a newer version of the key had arrived before";

    public bool HasArrived => VersionId is not null;

    /// <summary>Whether an operator has given the copy up. Earlier releases read that as any other failure.</summary>
    public bool IsSkipped => Failure?.StartsWith(Skipped, StringComparison.Ordinal) == true;

    /// <summary>Whether sending the version would hide a newer one at the destination.</summary>
    public bool IsOvertaken => Failure?.EndsWith(Overtaken, StringComparison.Ordinal) == true;

    /// <summary>Whether an operator wants an overtaken version sent all the same.</summary>
    public bool IsDemanded => IsOvertaken && Attributes == 1;

    /// <summary>Whether the version was imported while MinIO had yet to send it or its attributes.</summary>
    public bool IsOwedByMinio => this is { VersionId: null, Attributes: 2, Failure: null };

    public static RemoteCopy OwedByMinio(ulong destination) => new(destination, null, 2, null);

    public RemoteCopy AsDemanded() => IsOvertaken ? this with { Attributes = 1 } : this;

    public RemoteCopy AsSkipped(bool isSkipped) => isSkipped == IsSkipped
        ? this
        : this with { Failure = isSkipped ? Skipped + Failure : Failure![Skipped.Length..] };

    public RemoteCopy AsOvertaken() =>
        IsOvertaken ? this : this with { Failure = Failure is null ? Overtaken : $"{Failure}; {Overtaken}" };

    internal static RemoteCopy Read(ref RecordReader reader) =>
        new(reader.Number(), reader.OptionalText(), reader.Number(), reader.OptionalText());

    internal void Write(RecordWriter writer)
    {
        writer.Number(Destination);
        writer.OptionalText(VersionId);
        writer.Number(Attributes);
        writer.OptionalText(Failure);
    }
}
