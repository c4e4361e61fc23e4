using System.Collections.Concurrent;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Import.Fallback;

/// <summary>Keeps the sources of the buckets that fall back open. Thread safe; <c>_gate</c> guards opening.</summary>
internal sealed class FallbackSources(ImportServices services) : IDisposable
{
    /// <summary>New keys of a source reach every gateway within this time.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Opened> _opened = [];
    private readonly SemaphoreSlim _gate = new(1, 1);

    /// <exception cref="IOException">The import cannot be read, or has just ended.</exception>
    public async ValueTask<KeyCopier> OpenAsync(BucketRecord bucket, CancellationToken token)
    {
        string name = BucketSetup.ImportOf(bucket) ?? "";
        if (TryUse(name, bucket) is { } known)
        {
            return known;
        }

        await _gate.WaitAsync(token);
        try
        {
            if (TryUse(name, bucket) is null && await services.Catalog.FindAsync(name, token) is { } import)
            {
                // A replaced source may still be read. Its connections close when they are idle.
                IImportSource source = _opened.GetValueOrDefault(name) is { } old && old.Import.Start == import.Start
                    ? old.Source
                    : await services.OpenAsync(import, isPatient: false, token);
                var buckets = import.Buckets.ToDictionary(one => one.Name);
                _opened[name] = new Opened(import, buckets, source, services.Time.GetTimestamp());
            }

            return TryUse(name, bucket) ?? throw new IOException("The bucket's import has ended.");
        }
        finally
        {
            _gate.Release();
        }
    }

    public void Dispose()
    {
        foreach (Opened opened in _opened.Values)
        {
            opened.Source.Dispose();
        }

        _gate.Dispose();
    }

    private KeyCopier? TryUse(string name, BucketRecord bucket) =>
        _opened.TryGetValue(name, out Opened? opened) && services.Time.GetElapsedTime(opened.At) < AgeMax
        && opened.Buckets.TryGetValue(bucket.Name, out SourceBucket? there)
        && new BucketPair(opened.Import, opened.Source, there, bucket) is var pair
        && (pair.Fallback == opened.Import.Fallback || opened.Import.Released.ContainsKey(bucket.Name))
            ? new KeyCopier(services, pair with { Purpose = CopyPurpose.Request })
            : null;

    private sealed record Opened(
        ImportDefinition Import, Dictionary<string, SourceBucket> Buckets, IImportSource Source, long At);
}
