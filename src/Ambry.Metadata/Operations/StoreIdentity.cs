using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Operations;

/// <summary>
/// Registers this process in the <see cref="MetadataIdentity"/>, and marks a rebuilt store. Thread safe.
/// </summary>
internal sealed class StoreIdentity(ISystemSettings settings, IIdSource ids, TimeProvider time)
{
    /// <summary>Bounds the retries after losing a race with another process.</summary>
    private const int MaxIdentityTries = 64;

    private OwnId _ownId = new(ids.NextId());

    public async ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token)
    {
        var put = await settings.PutAsync(
            MetadataIdentityRecord.Rebuilt, new byte[] { 1 }, expectedVersion: null, token);
        return put.Error;
    }

    public async ValueTask<bool> IsRebuiltAsync(CancellationToken token) =>
        await settings.FindAsync(MetadataIdentityRecord.Rebuilt, token) is not null;

    /// <remarks>
    /// The process keeps its id until the store no longer lists it. That indicates a rollback, and the process
    /// generates a new id.
    /// </remarks>
    public async ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token)
    {
        for (int i = 0; i < MaxIdentityTries; i++)
        {
            var own = Volatile.Read(ref _ownId);
            bool wasKnown = own.IsKnown;
            var setting = await settings.FindAsync(MetadataIdentityRecord.Setting, token);
            var known = setting is null ? null : MetadataIdentityRecord.Decode(setting.Value.Span);
            if (known is not null && known.Ids.Contains(own.Value))
            {
                own.IsKnown = true;
                return new MetadataIdentity(own.Value, known.BornAt, known.Ids);
            }

            if (wasKnown)
            {
                Interlocked.CompareExchange(ref _ownId, new OwnId(ids.NextId()), own);
                continue;
            }

            known = known?.With(own.Value) ?? new KnownIds(time.GetUtcNow(), [own.Value]);
            var put = await settings.PutAsync(
                MetadataIdentityRecord.Setting, MetadataIdentityRecord.Encode(known), setting?.Version ?? 0, token);

            // If another process won the race, the retry appends this id after the other's.
            if (put.Error is not (MetadataError.None or MetadataError.PreconditionFailed))
            {
                throw new IOException($"The metadata store's identity cannot be written: {put.Error}.");
            }
        }

        throw new IOException("Too many processes write the metadata store's identity at once.");
    }

    /// <summary>
    /// This process's id. It is never registered twice, because blobs that carry it may be newer than a rolled-back
    /// store.
    /// </summary>
    private sealed class OwnId(Guid value)
    {
        private volatile bool _isKnown;

        public Guid Value => value;

        public bool IsKnown
        {
            get => _isKnown;
            set => _isKnown = value;
        }
    }
}
