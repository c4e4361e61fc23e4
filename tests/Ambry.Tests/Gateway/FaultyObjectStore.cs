using System.Reflection;
using Ambry.Objects;

namespace Ambry.Tests.Gateway;

/// <summary>An object store whose object operations fail when told to; all else is the inner one's.</summary>
public class FaultyObjectStore : DispatchProxy
{
    private IObjectStore _inner = null!;

    /// <summary>Answered by every operation on an object while it is set.</summary>
    public ObjectError Fault { get; set; }

    /// <summary>Thrown by every operation on an object while it is set.</summary>
    public Exception? Defect { get; set; }

    /// <summary>Runs when a bucket has been looked up and nobody has been told yet.</summary>
    public Action? AfterFindBucket { get; set; }

    /// <summary>Runs after the look-up of an object, before the caller gets the result.</summary>
    public Action? AfterFindObject { get; set; }

    public bool AreSettingsUnavailable { get; set; }

    public static IObjectStore Wrap(IObjectStore inner)
    {
        var wrapped = Create<IObjectStore, FaultyObjectStore>();
        ((FaultyObjectStore)wrapped)._inner = inner;
        return wrapped;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        bool isLookUp =
            targetMethod!.Name is nameof(IObjectStore.FindObjectAsync) or nameof(IObjectStore.FindForReadAsync);
        if (isLookUp || targetMethod.Name.EndsWith("ObjectAsync", StringComparison.Ordinal))
        {
            if (Defect is not null)
            {
                throw Defect;
            }

            if (Fault != ObjectError.None)
            {
                return Failed(targetMethod.ReturnType);
            }
        }

        if (AreSettingsUnavailable && targetMethod.Name.EndsWith("SettingAsync", StringComparison.Ordinal))
        {
            throw new IOException("The system shard is unavailable.");
        }

        var answer = targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null);
        if (targetMethod.Name == nameof(IObjectStore.FindBucketAsync))
        {
            AfterFindBucket?.Invoke();
        }
        else if (isLookUp)
        {
            AfterFindObject?.Invoke();
        }

        return answer;
    }

    private object? Failed(Type task)
    {
        var outcome = task.GetGenericArguments().Single();
        var value = outcome == typeof(ObjectError) ? Fault : Activator.CreateInstance(outcome, Fault, null);
        return Activator.CreateInstance(task, value);
    }
}
