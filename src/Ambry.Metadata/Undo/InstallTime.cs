using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Undo;

/// <summary>The time at which a version got its key in this store. Pure.</summary>
public static class InstallTime
{
    /// <summary>A put is dated just before its commit, and so needs no field.</summary>
    private static readonly TimeSpan PutDelayMax = TimeSpan.FromSeconds(1);

    public static DateTimeOffset Of(ObjectVersion version) => version.Fields.Find(VersionFields.Installed) is { } field
        ? new RecordReader(field.Span).Time()
        : version.LastModified;

    /// <summary>Dates a version that a client writes. A rename and an upload bring a time from before.</summary>
    internal static ObjectVersion Note(ObjectVersion version, DateTimeOffset now)
    {
        bool isDated = version is { Blob.OwningKey: null, UploadId: null }
            && version.LastModified <= now && now - version.LastModified <= PutDelayMax;
        return Set(version, isDated ? version.LastModified : now);
    }

    internal static ObjectVersion Set(ObjectVersion version, DateTimeOffset time)
    {
        if (time == Of(version))
        {
            return version;
        }

        var writer = new RecordWriter();
        writer.Time(time);
        return version with { Fields = version.Fields.With(VersionFields.Installed, writer.Finish()) };
    }
}
