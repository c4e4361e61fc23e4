using System.Collections.Immutable;
using System.Net;
using Ambry.Admin.Api;
using Ambry.S3.Client;

namespace Ambry.Simulator.Store;

/// <summary>Every version of a store, as its clients can list and read it.</summary>
internal sealed class StoreContents
{
    private readonly Dictionary<string, ImmutableList<Stored>> _keys = [];

    public IEnumerable<string> Paths => _keys.Keys;

    public IEnumerable<string> Unreadable => _keys
        .Where(key => key.Value.Exists(version => version.Content == StoreS3.Unreadable)).Select(key => key.Key);

    public ImmutableList<Stored> this[string path] => _keys.GetValueOrDefault(path, []);

    /// <param name="isWanted">The versions of other keys are listed, and not read.</param>
    /// <param name="patience">The seconds for which a read is repeated that the store calls unavailable.</param>
    public static async Task<StoreContents> ReadAsync(
        SimWorld world, IEnumerable<string> buckets, Func<string, bool> isWanted, double patience)
    {
        using var s3 = new StoreS3(world);
        var contents = new StoreContents();
        foreach (string bucket in buckets)
        {
            ILookup<string, Stored> listed = await s3.ListAsync(bucket);
            TimeSpan until = world.Time.Elapsed + TimeSpan.FromSeconds(patience);
            foreach (IGrouping<string, Stored> key in listed)
            {
                contents._keys[key.Key] = [.. await Task.WhenAll(key.Select(async version =>
                    version.Content == 0 || !isWanted(key.Key)
                        ? version
                        : version with { Content = await ReadAsync(world, s3, key.Key, version.Id, until) }))];
            }
        }

        return contents;
    }

    /// <summary>The first invariant: each key has what its clients were told, and no key is invented.</summary>
    public void Expect(IEnumerable<KeyModel> keys, IEnumerable<KeyModel> all)
    {
        foreach (KeyModel key in keys)
        {
            ImmutableList<Stored> found = this[key.Path];
            StoreRun.Demand(key.Allows(found), $"The store has [{string.Join(' ', found)}] for {key}.");
        }

        string[] strangers = [.. Paths.Except(all.Select(key => key.Path))];
        StoreRun.Demand(strangers is [], $"No client has written {string.Join(", ", strangers)}.");
    }

    /// <summary>Demands that exactly the versions that cannot be read are reported as lost.</summary>
    public void ExpectReported(LostKeyList lost)
    {
        string[] unreadable = [.. Unreadable.Order(StringComparer.Ordinal)];
        string[] reported = [.. lost.Keys.Where(line => line.Part is null)
            .Select(line => $"{line.Bucket}/{line.Key}").Distinct().Order(StringComparer.Ordinal)];
        StoreRun.Demand(
            unreadable.SequenceEqual(reported),
            $"[{string.Join(' ', unreadable)}] cannot be read, and [{string.Join(' ', reported)}] are reported.");
    }

    private static async Task<int> ReadAsync(SimWorld world, StoreS3 s3, string path, string? version, TimeSpan until)
    {
        while (true)
        {
            try
            {
                int content = await s3.GetAsync(path, version);
                StoreRun.Demand(content > 0, $"{path} is listed, and a read does not find it.");
                return content;
            }
            catch (Exception fault) when (StoreS3.IsOutage(fault))
            {
                world.Run.Write($"reading {path}: {fault.Message}");
                if (fault is S3ClientException { Status: HttpStatusCode.InternalServerError }
                    || world.Time.Elapsed > until)
                {
                    return StoreS3.Unreadable;
                }

                await world.WaitAsync(1);
            }
        }
    }
}
