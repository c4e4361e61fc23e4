using System.Text;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Testing.Simulation;

/// <summary>
/// One simulated client's calls: picks their arguments, classifies their outcomes and checks them against the model.
/// For one thread only.
/// </summary>
internal sealed class SimSession(SimModel model, Func<bool> isStopped, Random random)
{
    public const string Owner = "sim";

    public static readonly string[] Lasting = ["alpha", "beta", SimVersions.Bucket];

    public static readonly string[] Names = ["a", "b", "c", "dir/a", "dir/b", "dir/c/d"];

    /// <summary>Written only if absent, and never removed: one winner for ever.</summary>
    public static readonly string[] OnceNames = ["once-1", "once-2", "once-3"];

    public const string TemporaryBucket = "temporary";

    /// <summary>The number of the running operation.</summary>
    public int Operation { get; set; }

    /// <summary>Cancelled when the client hangs up.</summary>
    public CancellationToken Token { get; set; }

    public static ObjectPath PathOf(string bucket, string key) => new(bucket, Encoding.UTF8.GetBytes(key));

    public static KeyValuePair<string, string>[] HeadersOf(int operation) =>
        [new("Content-Type", "sim/" + SimModel.Text(operation))];

    public static KeyValuePair<string, string>[] MetadataOf(int operation) =>
        [new(SimModel.OperationName, SimModel.Text(operation)), new("filler", new string('x', operation % 700))];

    public string PickBucket() => random.Next(6) == 0 ? TemporaryBucket : Pick(Lasting);

    public T Pick<T>(IReadOnlyList<T> from) => from[random.Next(from.Count)];

    /// <summary>Nothing, less than a chunk, exactly some chunks, or several and a bit.</summary>
    public byte[] NewContent(int operation, out string etag)
    {
        int length = random.Next(8) switch
        {
            0 => 0,
            1 => SimWorld.ChunkBytes,
            2 => SimWorld.ChunkBytes * (2 + random.Next(3)),
            3 or 4 => 1 + random.Next(SimWorld.ChunkBytes * 4),
            _ => 1 + random.Next(SimWorld.ChunkBytes),
        };
        byte[] content = new byte[length];
        random.NextBytes(content);
        etag = "e" + SimModel.Text(operation);
        model.Contents[etag] = content;
        return content;
    }

    /// <summary>Makes a call and sorts what comes back: a proper answer, or an outcome that a stop left open.</summary>
    public async Task<Answer<T>> CallAsync<T>(string what, Func<ValueTask<Outcome<T>>> call)
        where T : class
    {
        int operation = Operation;
        try
        {
            var outcome = await call();
            model.Trace($"{operation} {what}: {outcome.Error}");
            bool isOpen = outcome.Error is ObjectError.Unavailable or ObjectError.Internal or ObjectError.Corrupt
                or ObjectError.InsufficientCapacity;
            SimModel.Demand(
                !isOpen || isStopped(), $"{what} answers {outcome.Error} though nothing has stopped");
            return End(new Answer<T>(isOpen, outcome.Error, outcome.Value));
        }
        catch (SimBodyBrokenException)
        {
            model.Trace($"{operation} {what}: the body broke off");
            return End(new Answer<T>(false, ObjectError.PreconditionFailed, null) { IsBroken = true });
        }
        catch (OperationCanceledException) when (Token.IsCancellationRequested)
        {
            // Thrown only while nothing has been changed: the outcome is known.
            model.Trace($"{operation} {what}: the client hung up");
            return End(new Answer<T>(false, ObjectError.PreconditionFailed, null) { IsBroken = true });
        }
        catch (IOException fault) when (isStopped())
        {
            model.Trace($"{operation} {what}: {fault.GetType().Name}");
            return End(new Answer<T>(true, ObjectError.Unavailable, null));
        }

        Answer<T> End(Answer<T> answer)
        {
            model.EndOperation(operation, answer.IsOpen, isStopped(), answer.Error == ObjectError.None);
            return answer;
        }
    }

    /// <summary>Ends a write in its register as the answer says, and checks what the answer implies.</summary>
    public void EndWrite(
        SimRegister register,
        SimRegister.Write write,
        Answer<StoredObject> answer,
        long start,
        string bucket,
        WriteCondition condition)
    {
        if (answer.IsOpen)
        {
            return;
        }

        long end = model.Tick();
        if (answer.Error == ObjectError.None)
        {
            write.Acknowledge(end);
            model.Versions.NoteWritten(answer.Value);
            model.Written.AddRange(answer.Value is { Version.IsDeleteMarker: false } stored ? [stored] : []);
            bool held = condition.IfNoneMatch is null
                ? condition.IfMatch is not { } etag || register.AllowsAny(seen => HasETag(seen, etag), start, end)
                : register.Allows(null, start, end);
            SimModel.Demand(
                held, $"{model.LastEvent}: {condition} cannot have held of {register.Describe(start, end)}");
            return;
        }

        register.Withdraw(write);
        SimModel.Demand(answer.Error != ObjectError.Busy, $"{model.LastEvent}: so few are no crowd");
        if (!answer.IsBroken
            && !CheckNoBucket(answer.Error, bucket, start)
            && answer.Error == ObjectError.PreconditionFailed)
        {
            bool refused = condition.IfNoneMatch is null
                ? register.AllowsAny(seen => !HasETag(seen, condition.IfMatch!), start, end)
                : register.AllowsAny(seen => seen is not null, start, end);
            SimModel.Demand(refused, $"{model.LastEvent}: {condition} must have held");
        }
    }

    public bool CheckNoBucket(ObjectError error, string bucket, long start)
    {
        if (error != ObjectError.NoSuchBucket)
        {
            return false;
        }

        SimModel.Demand(
            model.Bucket(bucket).Allows(null, start, model.Tick()),
            $"{model.LastEvent}: the bucket {bucket} was there");
        return true;
    }

    public void CheckSeen(SimRegister register, string? value, long start, string what)
    {
        long end = model.Tick();
        SimModel.Demand(
            register.Allows(value, start, end),
            $"{what}: saw {value ?? "absent"}, allowed are {register.Describe(start, end)}");
    }

    private static bool HasETag(string? identity, string etag) =>
        identity?.StartsWith(etag + "|", StringComparison.Ordinal) ?? false;

    public readonly record struct Answer<T>(bool IsOpen, ObjectError Error, T? Value)
        where T : class
    {
        /// <summary>The client ended it, and it had no effect.</summary>
        public bool IsBroken { get; init; }

        /// <summary>There is something to compare.</summary>
        public bool IsAnswer => !IsOpen && !IsBroken;
    }
}
