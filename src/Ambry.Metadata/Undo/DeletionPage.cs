using Ambry.Metadata.Codec;
using Ambry.Protocol;

namespace Ambry.Metadata.Undo;

/// <summary>The content of one blob of the deletion log; docs/formats.md, "Deletion log". Immutable.</summary>
/// <param name="Series">The rewrite of the log that its deletions belong to.</param>
/// <param name="IsFloor">Whether it voids the deletions of all lower series.</param>
public sealed record DeletionPage(long Series, bool IsFloor = false)
{
    private const byte Version = 1;

    public IReadOnlyList<Deletion> Deletions { get; init; } = [];

    /// <summary>References that existed when it was written. They are live unless a deletion names them.</summary>
    public IReadOnlyList<ReferenceKey> References { get; init; } = [];

    /// <summary>The deletions that no longer count, because their versions have returned in place.</summary>
    public IReadOnlyList<UndoneDeletion> Undone { get; init; } = [];

    public IReadOnlyList<BucketDeletion> Buckets { get; init; } = [];

    /// <summary>Returns null for damaged bytes, and for those of a later release.</summary>
    public static DeletionPage? TryDecode(ReadOnlySpan<byte> bytes)
    {
        var reader = new RecordReader(bytes);
        reader.Version(Version);
        (List<Deletion> deletions, List<ReferenceKey> references, List<BucketDeletion> buckets) = ([], [], []);
        var page = new DeletionPage(reader.NumberUpTo(long.MaxValue), reader.Bool());
        for (int left = reader.Count(bytes.Length); left > 0 && !reader.Failed; left--)
        {
            deletions.Add(new(new(reader.Blob(), reader.Id()), reader.Time())
            {
                IsReplaced = reader.Bool(),
                Previous = reader.Bool() ? (reader.Id(), reader.Time()) : null,
                Survivor = reader.Bool() ? reader.Id() : null,
            });
        }

        for (int left = reader.Count(bytes.Length); left > 0 && !reader.Failed; left--)
        {
            references.Add(new(reader.Blob(), reader.Id()));
        }

        List<UndoneDeletion> undone = [];
        for (int left = reader.Count(bytes.Length); left > 0 && !reader.Failed; left--)
        {
            undone.Add(new(reader.Id(), reader.Time()));
        }

        for (int left = reader.Count(bytes.Length); left > 0 && !reader.Failed; left--)
        {
            buckets.Add(new(reader.Text(), reader.Time(), reader.Time()));
        }

        return reader.AtEnd
            ? page with { Deletions = deletions, References = references, Undone = undone, Buckets = buckets }
            : null;
    }

    public byte[] Encode()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Number(Series);
        writer.Bool(IsFloor);
        writer.Count(Deletions.Count, int.MaxValue);
        foreach (var deletion in Deletions)
        {
            Write(deletion.Reference.Blob, deletion.Reference.ReferenceId);
            writer.Time(deletion.At);
            writer.Bool(deletion.IsReplaced);
            writer.Bool(deletion.Previous is not null);
            if (deletion.Previous is { } previous)
            {
                writer.Id(previous.ReferenceId);
                writer.Time(previous.At);
            }

            writer.Bool(deletion.Survivor is not null);
            if (deletion.Survivor is { } survivor)
            {
                writer.Id(survivor);
            }
        }

        writer.Count(References.Count, int.MaxValue);
        foreach (var reference in References)
        {
            Write(reference.Blob, reference.ReferenceId);
        }

        writer.Count(Undone.Count, int.MaxValue);
        foreach (var (referenceId, at) in Undone)
        {
            writer.Id(referenceId);
            writer.Time(at);
        }

        writer.Count(Buckets.Count, int.MaxValue);
        foreach (var (name, createdAt, at) in Buckets)
        {
            writer.Text(name);
            writer.Time(createdAt);
            writer.Time(at);
        }

        return writer.Finish();

        void Write(BlobId blob, Guid id)
        {
            writer.Blob(blob);
            writer.Id(id);
        }
    }
}

/// <summary>The version with this reference became a row of undo.</summary>
public readonly record struct Deletion(ReferenceKey Reference, DateTimeOffset At)
{
    /// <summary>Whether another object took its place.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>The key's row before this one, if both are null versions. It links them without the key.</summary>
    public (Guid ReferenceId, DateTimeOffset At)? Previous { get; init; }

    /// <summary>The reference of a copy that the key had when the page was written. Null if it was replaced.</summary>
    public Guid? Survivor { get; init; }
}

/// <param name="At">The time of the deletion. The version keeps its reference, and may be deleted again.</param>
public readonly record struct UndoneDeletion(Guid ReferenceId, DateTimeOffset At);

/// <summary>A bucket's id may change in a restore, but its name and time of creation do not.</summary>
public readonly record struct BucketDeletion(string Name, DateTimeOffset CreatedAt, DateTimeOffset At);
