using System.Globalization;
using System.Text.Json;
using Ambry.Access.Records;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Gateway.Events;

/// <summary>Shows the records of the feed to clients. Pure.</summary>
public static class ChangeRecords
{
    public static ChangeRecord Of(FeedRecord record, string bucket) => new(Words<RecordKind>.Of(record.Kind))
    {
        Shard = record.Shard,
        Sequencer = SequencerOf(record),
        Time = record.Time,
        Cause = Words<ChangeCause>.Of(record.Origin.Cause),
        Bucket = Unless(bucket),
        Key = Unless(record.Key.ToString()),
        VersionId = VersionIdOf(record),
        DeleteMarker = record.IsDeleteMarker ? true : null,
        Replaced = record.Replaced ? true : null,
        Size = record is { IsOfVersion: true, IsDeleteMarker: false } or { SizeBytes: > 0 } ? record.SizeBytes : null,
        ETag = Unless(record.ETag),
        Attribute = record.Part == VersionPart.None ? null : Words<VersionPart>.Of(record.Part),
        Principal = Unless(record.Origin.Principal),
        AccessKey = Unless(record.Origin.AccessKey),
        Address = Unless(record.Origin.Address),
        RequestId = Unless(record.Origin.RequestId),
    };

    public static string SequencerOf(FeedRecord record) =>
        record.Position.Sequence.ToString("X16", CultureInfo.InvariantCulture);

    /// <summary>Null if the bucket never had versioning, or if the record has no version.</summary>
    public static string? VersionIdOf(FeedRecord record) =>
        !record.IsOfVersion || !record.IsVersioned ? null
        : record.IsNull ? VersionIds.Null
        : record.SourceId ?? VersionIds.Format(record.Number, record.ReferenceId);

    private static string? Unless(string text) => text.Length > 0 ? text : null;

    private static class Words<T>
        where T : struct, Enum
    {
        private static readonly Dictionary<T, string> All =
            Enum.GetValues<T>().ToDictionary(
                value => value, value => JsonNamingPolicy.CamelCase.ConvertName($"{value}"));

        public static string Of(T value) => All.GetValueOrDefault(value, "other");
    }
}
