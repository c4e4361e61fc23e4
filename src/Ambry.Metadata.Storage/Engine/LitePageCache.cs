using System.Reflection;
using LiteDB.Engine;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Shrinks LiteDB's page cache, which has no setting. It grows in steps until one step's worth of its pages is unused,
/// to 13 MiB per shard. The leaf cache and the kernel hold the same bytes, so a third of that is enough.
/// </summary>
internal static class LitePageCache
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>The steps in pages of 8 KiB. The last one repeats; LiteDB's own are 500 and 1,000.</summary>
    private static readonly int[] Steps = [12, 50, 100, 200];

    /// <summary>Changes one engine only. Returns false if this version of LiteDB has other fields.</summary>
    public static bool TryShrink(LiteEngine engine)
    {
        object? cache = Read(Read(engine, "_disk"), "_cache");
        if (cache?.GetType().GetField("_segmentSizes", Private) is not { } steps || steps.FieldType != typeof(int[]))
        {
            return false;
        }

        steps.SetValue(cache, Steps);
        return true;
    }

    private static object? Read(object? owner, string field) =>
        owner?.GetType().GetField(field, Private)?.GetValue(owner);
}
