using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;

namespace Ambry.Gateway.Lifecycle;

/// <summary>Gives object requests their bucket's schedule, for <see cref="LifecycleHeaders"/>. Thread safe.</summary>
internal sealed class LifecycleSchedules(IObjectStore store, TimeSpan day)
{
    private readonly ParsedDocuments<LifecycleSchedule> _schedules = new(document => Compile(document, day));

    /// <summary>Runs before the handler, so that a completed write cannot fail for the sake of a header.</summary>
    public ValueTask LoadAsync(S3Call call) =>
        call.Target.IsObject && call.Approved.HasSetting(BucketSettingNames.Lifecycle) ? ReadAsync(call) : default;

    private static LifecycleSchedule Compile(ReadOnlyMemory<byte> document, TimeSpan day)
    {
        try
        {
            return new LifecycleSchedule(LifecycleDocument.RulesOf(document), day);
        }
        catch (InvalidDataException)
        {
            // The objects stay accessible. The lifecycle worker logs the fault.
            return new LifecycleSchedule([], day);
        }
    }

    private async ValueTask ReadAsync(S3Call call)
    {
        var document = await store.FindBucketSettingAsync(call.Approved, BucketSettingNames.Lifecycle, call.Aborted);
        call.Lifecycle = document is { } bytes ? _schedules.Get(bytes) : null;
    }
}
