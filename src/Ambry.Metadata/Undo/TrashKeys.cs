using System.Buffers.Binary;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>The state keys of undo; docs/formats.md, "Metadata: undo". Pure.</summary>
internal static class TrashKeys
{
    /// <summary>Clients remove a marker before the versions below it, whose rows must not outlast its own.</summary>
    public static readonly TimeSpan MarkerDelay = TimeSpan.FromMinutes(10);

    /// <summary>The rows of a key are ordered newest first.</summary>
    public static byte[] Row(BucketId bucket, ObjectKey key, ulong id)
    {
        byte[] state = StateKeys.Name(StateKeys.TrashTable, bucket, key.Span, suffix: sizeof(ulong));
        BinaryPrimitives.WriteUInt64BigEndian(state.AsSpan(^sizeof(ulong)), ~id);
        return state;
    }

    /// <summary>Precedes the rows of a key or prefix, which may be empty.</summary>
    public static byte[] Begin(BucketId bucket, ReadOnlySpan<byte> name) =>
        StateKeys.Name(StateKeys.TrashTable, bucket, name);

    /// <summary>Follows the rows of a key, and precedes those of all greater keys.</summary>
    public static byte[] End(BucketId bucket, ReadOnlySpan<byte> key) => Begin(bucket, [.. key, 0]);

    public static byte[] EndOfPrefix(BucketId bucket, ReadOnlySpan<byte> prefix) =>
        StateKeys.Successor(prefix) is { } next
            ? Begin(bucket, next)
            : StateKeys.Successor(StateKeys.BucketPrefix(StateKeys.TrashTable, bucket))!;

    public static byte[] Order(BucketId bucket, TrashRow row) =>
        Order(bucket, row.Removal.At + (row.Version.IsDeleteMarker ? MarkerDelay : default), row.Id);

    public static byte[] Order(BucketId bucket, DateTimeOffset time, ulong id)
    {
        byte[] state = new byte[1 + sizeof(uint) + (2 * sizeof(ulong))];
        state[0] = StateKeys.TrashOrderTable;
        BinaryPrimitives.WriteUInt32BigEndian(state.AsSpan(1), bucket.Value);
        BinaryPrimitives.WriteInt64BigEndian(state.AsSpan(^(2 * sizeof(ulong))), time.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteUInt64BigEndian(state.AsSpan(^sizeof(ulong)), id);
        return state;
    }

    public static DateTimeOffset TimeOfOrder(ReadOnlySpan<byte> stateKey) =>
        DateTimeOffset.FromUnixTimeMilliseconds(BinaryPrimitives.ReadInt64BigEndian(stateKey[^(2 * sizeof(ulong))..]));

    public static ulong IdOfOrder(ReadOnlySpan<byte> stateKey) =>
        BinaryPrimitives.ReadUInt64BigEndian(stateKey[^sizeof(ulong)..]);

    public static ulong IdOfRow(ReadOnlySpan<byte> stateKey) => ~IdOfOrder(stateKey);

    public static byte[] Tally(BucketId bucket) => StateKeys.BucketPrefix(StateKeys.TrashTallyTable, bucket);

    public static byte[] Bucket(BucketId bucket) => StateKeys.BucketPrefix(StateKeys.TrashedBucketTable, bucket);

    public static byte[] Settings(BucketId bucket) => StateKeys.BucketPrefix(StateKeys.TrashedSettingsTable, bucket);
}
