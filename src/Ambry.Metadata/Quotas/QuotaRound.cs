namespace Ambry.Metadata.Quotas;

/// <summary>One division of a limit among shards. Pure, so every process computes the same shares.</summary>
/// <param name="Shard">The shard whose write started the round.</param>
/// <param name="Need">The room that this write needs.</param>
internal readonly record struct QuotaRound(ulong Number, Usage Limit, int Shard = 0, Usage Need = default)
{
    /// <param name="used">The shard's usage when it was frozen.</param>
    /// <param name="total">The same over all <paramref name="count"/> shards.</param>
    public Usage ShareOf(int shard, Usage used, Usage total, int count)
    {
        bool isNeedy = shard == Shard;
        return new Usage(
            Divide(Limit.Bytes, total.Bytes, used.Bytes, Need.Bytes),
            Divide(Limit.Objects, total.Objects, used.Objects, Need.Objects));

        long Divide(long limit, long all, long own, long need)
        {
            if (limit == long.MaxValue)
            {
                return limit;
            }

            // Above a lowered limit, a shard must not refill the room that deletions free.
            if (all > limit || all < 0)
            {
                return 0;
            }

            long free = limit - all;
            long even = (free - Math.Min(need, free)) / count;
            return own + (isNeedy ? free - (even * (count - 1)) : even);
        }
    }
}
