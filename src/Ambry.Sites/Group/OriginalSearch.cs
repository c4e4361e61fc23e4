using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Protocol;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>
/// Finds out whether a store is a copy of a site that runs. It stores a random setting, and asks the processes at the
/// site's own recorded addresses for it. A gateway of this store has the setting, and the original does not. Stateless.
/// </summary>
public static class OriginalSearch
{
    internal const string Operation = "own";

    private const string Prefix = "site/own/";

    /// <summary>An address that does not answer delays the start by this.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    /// <summary>Returns the original's address; null unless another store answers as this site.</summary>
    /// <param name="isShared">Whether other gateways use the store, which may run an earlier release.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async Task<string?> FindAsync(
        ShardedMetadataStore store,
        ISiteLink link,
        bool isShared,
        IIdSource ids,
        TimeProvider time,
        CancellationToken token)
    {
        if (await store.Settings.FindAsync(SharedNames.Group, token) is not { } group
            || await store.Sites.FindStateAsync(token) is not { } state
            || SiteJson.Read(group.Value.Span, SiteJson.Default.SiteGroup).Find(state.Site) is not { } self)
        {
            return null;
        }

        string id = $"{ids.NextId():n}";

        // A store with one process needs no setting, so it also starts on a full disk. It does not answer yet.
        if (isShared)
        {
            SiteServices.Require((await store.Settings.PutAsync(Prefix + id, new byte[1], 0, token)).Error, Prefix);
        }

        string?[] found = await Task.WhenAll(self.Addresses.Select(AskAsync));
        if (isShared)
        {
            await store.Settings.DeleteAsync(Prefix + id, expectedVersion: null, token);
        }

        return Array.Find(found, address => address is not null);

        async Task<string?> AskAsync(string address)
        {
            using var late = new CancellationTokenSource(Limit, time);
            try
            {
                await using Stream reply = await link.CallAsync(
                    address, self.Fingerprint, Operation, Encoding.ASCII.GetBytes(id), late.Token);
                byte[] answer = new byte[1];
                await reply.ReadExactlyAsync(answer, late.Token);
                return answer is [(byte)'0'] ? address : null;
            }
            catch (Exception fault) when (fault is IOException or OperationCanceledException)
            {
                return fault is SiteRefusedException && !isShared ? address : null;
            }
        }
    }

    internal static async ValueTask<byte[]> AnswerAsync(
        SiteServices services, string fingerprint, byte[] request, CancellationToken token)
    {
        if (fingerprint != await services.Link.GetFingerprintAsync(token) || !Guid.TryParse(request, out Guid id))
        {
            throw new SiteRefusedException("only the site itself may ask this");
        }

        return await services.Metadata.Settings.FindAsync($"{Prefix}{id:n}", token) is null ? [(byte)'0'] : [(byte)'1'];
    }
}
