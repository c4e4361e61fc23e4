namespace Ambry.Metadata;

/// <summary>The numbers of <see cref="ObjectVersion.Fields"/>, and operations on such lists. Pure.</summary>
public static class VersionFields
{
    /// <summary>Retention and legal hold.</summary>
    public const int Lock = 1;

    /// <summary>The object's owner and ACL.</summary>
    public const int Access = 2;

    public const int Encryption = 3;

    /// <summary>See <see cref="ObjectVersion.SourceId"/>. A version that is written here never has it.</summary>
    public const int SourceId = 4;

    /// <summary>See <see cref="Feed.ReplicationState"/>. A new version never inherits it.</summary>
    public const int Replication = 5;

    /// <summary>See <see cref="Sites.VersionStamps"/>. A new version never inherits it.</summary>
    public const int Stamps = 6;

    /// <summary>See <see cref="Undo.InstallTime"/>. It does not travel to other sites.</summary>
    public const int Installed = 7;

    /// <summary>The flags of a <see cref="Undo.TrashRow"/>. Only the stored form of a row has it.</summary>
    public const int Kept = 8;

    /// <summary>The request that renamed the object.</summary>
    public const int Rename = 200;

    public static ReadOnlyMemory<byte>? Find(this IReadOnlyList<VersionField> fields, int number)
    {
        for (int i = 0; i < fields.Count; i++)
        {
            if (fields[i].Number == number)
            {
                return fields[i].Value;
            }
        }

        return null;
    }

    /// <param name="value">Null or empty removes the field.</param>
    public static IReadOnlyList<VersionField> With(
        this IReadOnlyList<VersionField> fields, int number, ReadOnlyMemory<byte>? value) =>
        value is { IsEmpty: false } || fields.Find(number) is not null ? Replace(fields, number, value) : fields;

    /// <summary>Merges two lists; <paramref name="newer"/> wins.</summary>
    public static IReadOnlyList<VersionField> With(
        this IReadOnlyList<VersionField> fields, IReadOnlyList<VersionField> newer) =>
        newer.Aggregate(fields, (merged, field) => merged.With(field.Number, field.Value));

    private static List<VersionField> Replace(
        IReadOnlyList<VersionField> fields, int number, ReadOnlyMemory<byte>? value)
    {
        var others = fields.Where(field => field.Number != number);
        return value is { IsEmpty: false } bytes
            ? [.. others.Append(new VersionField(number, bytes)).OrderBy(field => field.Number)]
            : [.. others];
    }
}
