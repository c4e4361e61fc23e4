using System.Collections.Concurrent;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Xml;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Compiles the access settings of each bucket once. An entry belongs to one instance of the bucket's record, so it is
/// exactly as fresh as the bucket cache. Thread safe; <c>_gate</c> guards additions.
/// </summary>
internal sealed class BucketAccessCache(
    IObjectStore store, AccountBlocks accounts, AclGenerations generations, ILogger logger, long bytesMax)
{
    private const int EntryBytes = 512;

    private readonly ConcurrentDictionary<BucketId, Entry> _entries = new();
    private readonly Lock _gate = new();
    private long _bytes;

    /// <exception cref="IOException">A setting cannot be read now, so no decision is possible.</exception>
    public ValueTask<BucketAccess> FindAsync(BucketRecord bucket, CancellationToken token) =>
        bucket.Settings.IsEmpty && bucket.Documents.IsEmpty ? new(BucketAccess.Default) : LookUpAsync(bucket, token);

    /// <summary>Removed controls enable ACLs, as at AWS. Unreadable ones disable them.</summary>
    private static ObjectOwnership ReadOwnership(ReadOnlyMemory<byte>? stored)
    {
        try
        {
            return stored is not { } document ? ObjectOwnership.BucketOwnerEnforced
                : document.IsEmpty ? ObjectOwnership.ObjectWriter
                : Enum.Parse<ObjectOwnership>(OwnershipControls.Parse(document).ObjectOwnership);
        }
        catch (S3Exception)
        {
            return ObjectOwnership.BucketOwnerEnforced;
        }
    }

    private async ValueTask<BucketAccess> LookUpAsync(BucketRecord bucket, CancellationToken token)
    {
        if (!_entries.TryGetValue(bucket.Id, out var entry) || !ReferenceEquals(entry.Bucket, bucket))
        {
            entry = await CompileAsync(bucket, token);
            Add(entry);
        }

        var access = entry.Access;
        var block = access.Block | (access.MayBePublic ? await accounts.FindAsync(bucket.Owner, token) : default);

        // Accounts change without the bucket's record, so the entry keeps the stored names.
        var acl = access.Acl is { } stored ? generations.Resolve(stored, bucket.Owner) : null;
        return block == access.Block && acl == access.Acl ? access : access with { Block = block, Acl = acl };
    }

    private async Task<Entry> CompileAsync(BucketRecord bucket, CancellationToken token)
    {
        var text = await ReadAsync(bucket, BucketSettingNames.Policy, token);
        var policy = text is null ? null : PolicyCodec.Read(text.Value) ?? Policy.DenyAll;
        if (policy == Policy.DenyAll)
        {
            Log.PolicyUnreadable(logger, bucket.Id.Value);
        }

        var ownership = ReadOwnership(await ReadAsync(bucket, BucketSettingNames.Ownership, token));
        var acl = ownership == ObjectOwnership.BucketOwnerEnforced
            ? null
            : await ReadAsync(bucket, BucketSettingNames.Acl, token);
        var access = new BucketAccess(
            BucketSource.MayBeMinio(bucket) ? policy?.CheckingForwarded() : policy,
            ownership,
            acl is null ? null : AclCodec.Read(acl.Value.Span, bucket.Owner),
            BlockCodec.Read(await ReadAsync(bucket, BucketSettingNames.PublicAccessBlock, token)) ?? default)
        {
            Generations = generations,
        };
        return new Entry(bucket, access, EntryBytes + (3 * (text?.Length ?? 0)) + (4 * (acl?.Length ?? 0)));
    }

    /// <summary>A setting that vanished since the look-up must not count as "no restrictions".</summary>
    private async Task<ReadOnlyMemory<byte>?> ReadAsync(BucketRecord bucket, string name, CancellationToken token)
    {
        var value = await store.FindBucketSettingAsync(bucket, name, token);
        return value is null && bucket.HasSetting(name)
            ? throw new IOException("The access settings of a bucket changed while they were read.")
            : value;
    }

    private void Add(Entry entry)
    {
        lock (_gate)
        {
            _bytes += entry.Bytes - (_entries.TryGetValue(entry.Bucket.Id, out var old) ? old.Bytes : 0);
            if (_bytes > bytesMax)
            {
                // Starting over also drops deleted buckets, and spares every hit the bookkeeping of an LRU list.
                _entries.Clear();
                _bytes = entry.Bytes;
            }

            _entries[entry.Bucket.Id] = entry;
        }
    }

    private sealed record Entry(BucketRecord Bucket, BucketAccess Access, int Bytes);
}
