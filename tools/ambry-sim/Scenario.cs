using System.Globalization;
using Ambry.Simulator.Store;
using Ambry.Testing.Simulation;
using Ambry.Testing.Simulation.Cluster;
using Ambry.Testing.Simulation.Sites;

namespace Ambry.Simulator;

/// <summary>The scenario that each seed runs. Thread safe.</summary>
/// <param name="Write">Receives every event of a run of a cluster or of sites; null disables tracing.</param>
internal sealed record Scenario(string Name, string? Plant, Action<string>? Write)
{
    public const string Cluster = "cluster";
    public const string Maps = "maps";
    public const string Coded = "coded";
    public const string Conversion = "conversion";
    public const string Tiers = "tiers";
    public const string Objects = "objects";
    public const string Sites = "sites";
    public const string Store = "store";
    public const string Backups = "backups";
    public const string OneReplica = "one-replica";
    public const string HastyVote = "hasty-witness";
    public const string OneSpareFragment = "one-spare-fragment";
    public const string SkipDespiteSilence = "skip-despite-silence";
    public const string SwappedFragments = "swapped-fragments";

    /// <summary>Null unless the scenario is that of the whole store.</summary>
    public StoreWorkers? Workers { get; init; }

    /// <summary>The arguments that run one seed again.</summary>
    public string ArgumentsOf(int seed)
    {
        string more = (Plant is null ? "" : " --plant " + Plant) + (Name != Objects ? " --trace" : "");
        return string.Create(CultureInfo.InvariantCulture, $"--scenario {Name} --seeds {seed}{more}");
    }

    /// <summary>Runs one seed and returns a one-line summary.</summary>
    /// <exception cref="SimulationFault">The seed fails.</exception>
    public string Run(int seed)
    {
        if (Workers is not null)
        {
            return Workers.Run(seed);
        }

        if (Name == Objects)
        {
            return ObjectSimulation.Run(new SimulationOptions(seed)).ToString();
        }

        if (Name == Sites)
        {
            return SiteSimulation.Run(new SiteSimulationOptions(seed) { Write = Write }).ToString();
        }

        var options = new ClusterSimulationOptions(seed)
        {
            Write = Write,
            ChangesMap = Name is Maps or Conversion,
            IsCoded = Name is Coded or Conversion,
        };
        if (Name == Tiers)
        {
            options = ClusterSimulationOptions.OfTiers(seed) with { Write = Write };
        }

        options = Plant switch
        {
            OneReplica => PlantedFaults.AcknowledgeAtOneReplica(options),
            HastyVote => PlantedFaults.VoteWhileBehind(options),
            OneSpareFragment => PlantedFaults.AcknowledgeAtOneSpareFragment(options),
            SkipDespiteSilence => PlantedFaults.SkipDespiteSilence(options),
            SwappedFragments => PlantedFaults.SwapFragments(options),
            _ => options,
        };
        return ClusterSimulation.Run(options).ToString();
    }
}
