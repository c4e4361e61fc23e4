using System.Runtime.CompilerServices;
using Ambry.Feed;
using Ambry.Feed.Brokers;
using Ambry.Feed.Targets;

namespace Ambry.Host.Components;

/// <summary>The types of targets that this installation has. Immutable.</summary>
internal static class TargetTypes
{
    public static IReadOnlyList<TargetType> All => field ??= [.. FeedOptions.BuiltInTypes, .. FindBrokers()];

    private static IReadOnlyList<TargetType> FindBrokers() =>
        OptionalAssemblies.Has("Ambry.Feed.Brokers") ? LoadBrokers() : [];

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static IReadOnlyList<TargetType> LoadBrokers() => BrokerTypes.All;
}
