using Ambry.Metadata.Codec;

namespace Ambry.Metadata;

/// <summary>
/// The retention and legal hold of a version, stored in <see cref="VersionFields.Lock"/>. Every version that is written
/// to a bucket with object lock has the field. The shard applies these rules; layout: docs/formats.md. Pure.
/// </summary>
/// <param name="LegalHold">Null if it was never set.</param>
public readonly record struct ObjectLock(Retention? Retention = null, bool? LegalHold = null)
{
    private const byte Version = 1;

    /// <summary>A field that does not decode protects its version.</summary>
    private static readonly ObjectLock Unreadable = new(new Retention(IsCompliance: true, DateTimeOffset.MaxValue));

    public static ObjectLock Of(ObjectVersion version) => Of(version.Fields);

    public static ObjectLock Of(IReadOnlyList<VersionField> fields)
    {
        if (fields.Find(VersionFields.Lock) is not { } bytes)
        {
            return default;
        }

        var reader = new RecordReader(bytes.Span);
        reader.Version(Version);
        var found = Read(ref reader);
        return reader.AtEnd ? found : Unreadable;
    }

    /// <summary>Whether the version must not be removed.</summary>
    public bool Protects(LockCheck check) => LegalHold == true || Retention?.Binds(check) == true;

    /// <summary>
    /// Applies a change of the legal hold if it has one, and else of the retention. Returns null if that would shorten,
    /// remove or convert a retention that still binds.
    /// </summary>
    public ObjectLock? Change(ObjectLock change, LockCheck check)
    {
        if (change.LegalHold is not null)
        {
            return this with { LegalHold = change.LegalHold };
        }

        bool isAllowed = Retention is not { } old || !old.Binds(check)
            || (change.Retention is { } next && next.IsCompliance == old.IsCompliance && next.Until >= old.Until);
        return isAllowed ? this with { Retention = change.Retention } : null;
    }

    public IReadOnlyList<VersionField> AddTo(IReadOnlyList<VersionField> fields)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer);
        return fields.With(VersionFields.Lock, writer.Finish());
    }

    /// <summary>Whether a version has the field, which proves that its bucket has versioning enabled.</summary>
    internal static bool IsOn(ObjectVersion? version) => version?.Fields.Find(VersionFields.Lock) is not null;

    internal static ObjectLock Read(ref RecordReader reader) => new(
        reader.Bool() ? new Retention(reader.Bool(), reader.Time()) : null, reader.Bool() ? reader.Bool() : null);

    internal void Write(RecordWriter writer)
    {
        writer.Bool(Retention is not null);
        if (Retention is { } retention)
        {
            writer.Bool(retention.IsCompliance);
            writer.Time(retention.Until);
        }

        writer.Bool(LegalHold is not null);
        if (LegalHold is { } isOn)
        {
            writer.Bool(isOn);
        }
    }
}

/// <param name="IsCompliance">False for governance, which a permission can bypass.</param>
public readonly record struct Retention(bool IsCompliance, DateTimeOffset Until)
{
    public bool Binds(LockCheck check) => check.Now < Until && (IsCompliance || !check.BypassesGovernance);
}

/// <summary>The facts that a command brings to a lock. By the default value, every retention binds.</summary>
public readonly record struct LockCheck(DateTimeOffset Now, bool BypassesGovernance = false);
