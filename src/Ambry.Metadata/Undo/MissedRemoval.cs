using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Undo;

/// <summary>
/// Objects that clients removed while an import's source had the only copy, so that they have no rows; see ADR 0160.
/// Layout: docs/formats.md, "Metadata: undo". Immutable.
/// </summary>
/// <param name="Name">The key, or the folder of several keys.</param>
/// <param name="At">The latest of the removals.</param>
/// <param name="IsReplaced">Whether other objects took the places of all.</param>
public sealed record MissedRemoval(ObjectKey Name, DateTimeOffset At, bool IsReplaced, long Count = 1)
{
    /// <summary>Each further removal rewrites the list.</summary>
    private const int ListedMax = 32;

    private const byte Version = 1;

    /// <summary>Whether a key of the range may be among them.</summary>
    public bool Concerns(TrashRange range) => (Count > 1 && range.Prefix.Span.StartsWith(Name.Span))
        || (range.IsKey ? Name.Span.SequenceEqual(range.Prefix.Span) : Name.Span.StartsWith(range.Prefix.Span));

    internal static List<MissedRemoval> Decode(Setting? stored)
    {
        if (stored is null)
        {
            return [];
        }

        var reader = new RecordReader(stored.Value.Span);
        reader.Version(Version);
        List<MissedRemoval> all = [];
        while (!reader.AtEnd)
        {
            ObjectKey name = reader.Bool() ? reader.Key() : default;
            all.Add(new(name, reader.Time(), reader.Bool(), reader.NumberUpTo(long.MaxValue)));
        }

        return all;
    }

    /// <summary>The oldest entries merge, so the list never forgets a removal.</summary>
    internal static byte[] Encode(IEnumerable<MissedRemoval> removals)
    {
        List<MissedRemoval> all = [];
        foreach (MissedRemoval next in removals.OrderBy(one => one.At))
        {
            all.RemoveAll(one => next.Count == 1 && one with { At = next.At } == next);
            all.Add(next);
            if (all.Count > ListedMax)
            {
                all[1] = all[0].Join(all[1]);
                all.RemoveAt(0);
            }
        }

        var writer = new RecordWriter();
        writer.Byte(Version);
        all.ForEach(one => one.Write(writer));
        return writer.Finish();
    }

    private MissedRemoval Join(MissedRemoval later)
    {
        int folderBytes = Name.Span[..Name.Span.CommonPrefixLength(later.Name.Span)].LastIndexOf((byte)'/') + 1;
        return new(new(Name.Bytes[..folderBytes]), later.At, IsReplaced && later.IsReplaced, Count + later.Count);
    }

    private void Write(RecordWriter writer)
    {
        writer.Bool(!Name.Bytes.IsEmpty);
        if (!Name.Bytes.IsEmpty)
        {
            writer.Key(Name);
        }

        writer.Time(At);
        writer.Bool(IsReplaced);
        writer.Number(Count);
    }
}
