using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Polly;

namespace Ambry.Import.Fallback;

/// <summary>
/// Copies the versions that clients ask for. A copy goes on when its client gives up, so that a retry joins it. Thread
/// safe, under <c>_gate</c>. Dispose stops the copies and waits for them.
/// </summary>
internal sealed class Pulls(TimeProvider time) : IAsyncDisposable
{
    /// <summary>More than the requests that one gateway works on at once; further ones get 503.</summary>
    private const int RunningMax = 1024;

    /// <summary>
    /// A copy that no client waits for starts only while there are this few. The job brings the others.
    /// </summary>
    private const int UnawaitedMax = 4;

    private readonly Lock _gate = new();
    private readonly Dictionary<(BucketId, ObjectKey, string?), Task<KeyOutcome>> _running = [];
    private readonly CancellationTokenSource _stop = new();

    /// <summary>An election interrupts a write, and a read must not fail for a copy that it did not ask for.</summary>
    private readonly ResiliencePipeline _retries =
        Retries.Create(Retries.Some, fault => fault is StoreException { Error: ObjectError.Unavailable }, time).Build();

    /// <summary>Returns once the versions are here, or a client has changed the key.</summary>
    /// <param name="only">Null for all versions.</param>
    /// <exception cref="IOException">A version could not be copied.</exception>
    public async Task PullAsync(
        KeyCopier copier,
        ObjectKey key,
        IReadOnlyList<SourceVersion> listed,
        SourceVersion? only,
        CancellationToken token)
    {
        Task<KeyOutcome> pull =
            StartOrJoinAsync(copier, key, listed, only, RunningMax) ?? throw new StoreException(ObjectError.Busy);
        KeyOutcome outcome = await pull.WaitAsync(token);
        if (outcome.Missing.Concat(outcome.Problems).FirstOrDefault() is { } cause)
        {
            SourceFault fault = outcome.IsDamaged ? SourceFault.Damaged : SourceFault.Refused;
            cause = cause[(cause.LastIndexOf(": ") + 2)..];
            throw copier.Pair.Source is DriveSource
                ? SourceException.Shown(fault, cause)
                : new SourceException(fault, $"A version cannot be imported: {cause}.");
        }
    }

    public void Prefetch(KeyCopier copier, IReadOnlyList<SourceVersion> listed, SourceVersion only) =>
        _ = StartOrJoinAsync(copier, only.Key, listed, only, UnawaitedMax);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task[] running;
        lock (_gate)
        {
            running = [.. _running.Values];
        }

        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task<KeyOutcome>? StartOrJoinAsync(
        KeyCopier copier, ObjectKey key, IReadOnlyList<SourceVersion> listed, SourceVersion? only, int runningMax)
    {
        // The key's memory belongs to a request.
        key = new ObjectKey(key.Bytes.ToArray());
        string? id = only is null || listed.Count == 1 ? null : KeyState.IdOf(only);
        var name = (copier.Pair.Here.Id, key, id);
        lock (_gate)
        {
            return _running.TryGetValue(name, out Task<KeyOutcome>? running) ? running
                : _running.Count >= runningMax ? null
                : _running[name] = Task.Run(RunAsync, CancellationToken.None);
        }

        async Task<KeyOutcome> RunAsync()
        {
            try
            {
                // A marked key is not looked at again, so it needs the locks that were set since an earlier run.
                var work = new KeyWork { Only = id, Refreshes = id is null };
                return await _retries.ExecuteAsync(
                    async stop => await copier.CopyAsync(key, listed, work, stop), _stop.Token);
            }
            finally
            {
                lock (_gate)
                {
                    _running.Remove(name);
                }
            }
        }
    }
}
