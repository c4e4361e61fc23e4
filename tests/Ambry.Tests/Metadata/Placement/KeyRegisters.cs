using System.Security.Cryptography;
using System.Text;
using Ambry.Metadata;
using Ambry.Testing.Linearizability;
using static Ambry.Tests.Metadata.MetadataSamples;

namespace Ambry.Tests.Metadata.Placement;

/// <summary>The keys of a bucket as registers, whose values are their owners. Thread safe.</summary>
internal sealed class KeyRegisters(IMetadataStore store, BucketRecord bucket) : IRegisterStore
{
    private int _seed;

    public async Task<RegisterAnswer> ReadAsync(string name) =>
        await store.FindObjectAsync(bucket, Key(name), default)
            is { Error: MetadataError.None or MetadataError.NoSuchKey } one
            ? new(RegisterOutcome.Done, one.Version?.Owner)
            : new(RegisterOutcome.Open);

    public Task<RegisterAnswer> WriteAsync(string name, string value, string? ifMatch, bool ifAbsent)
    {
        string etag = $"\"{Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(value)))}\"";
        var version = new MetadataSamples(Interlocked.Increment(ref _seed)).Version(etag) with { Owner = value };
        var condition = new WriteCondition(ifMatch, ifAbsent ? "*" : null);
        return ChangeAsync(
            () => store.CommitObjectAsync(bucket, Key(name), version, condition, default), RegisterOutcome.Refused);
    }

    public Task<RegisterAnswer> DeleteAsync(string name) =>
        ChangeAsync(() => store.DeleteObjectAsync(bucket, Key(name), default, null, default), RegisterOutcome.Done);

    public async Task<RegisterListing> ListAsync(string prefix)
    {
        var query = new ListQuery(Encoding.UTF8.GetBytes(prefix), default, default, 1000);
        Dictionary<string, string> etags = [];
        while (await store.ListObjectsAsync(bucket, query, default) is { Error: MetadataError.None } page)
        {
            page.Items.ToList().ForEach(item => etags.Add(Encoding.UTF8.GetString(item.Key.Span), item.Version!.ETag));
            if (!page.IsTruncated)
            {
                return new(etags);
            }

            query = new ListQuery(query.Prefix, default, page.Items[^1].Key, 1000);
        }

        return new(null);
    }

    /// <summary>Repeats a change that had no effect, since each open outcome doubles the checker's work.</summary>
    private static async Task<RegisterAnswer> ChangeAsync(Func<ValueTask<ObjectResult>> change, RegisterOutcome absent)
    {
        var error = MetadataError.NoLeader;
        for (int tries = 0; tries < 5 && error is MetadataError.NoLeader or MetadataError.Busy; tries++)
        {
            error = (await change()).Error;
        }

        return new(error switch
        {
            MetadataError.None => RegisterOutcome.Done,
            MetadataError.PreconditionFailed => RegisterOutcome.Refused,
            MetadataError.NoSuchKey => absent,
            _ => RegisterOutcome.Open,
        });
    }
}
