using Ambry.Faults.Local;
using Ambry.Faults.Plans;
using Ambry.Faults.Targets;

namespace Ambry.SystemTests.Faults;

public sealed class FaultPlanTests
{
    private const int Steps = 500;

    private static readonly IReadOnlyList<TargetNode> Nodes =
    [
        new("data1", "data", null, FaultKinds.All.ToHashSet()),
        new("data2", "data", null, FaultKinds.All.ToHashSet()),
        new("gateway1", "gateway", null, new HashSet<FaultKind> { FaultKind.Kill }),
    ];

    [Fact]
    public void One_seed_gives_one_plan()
    {
        string[] plan = Describe(17);

        Describe(17).ShouldBe(plan);
        Describe(18).ShouldNotBe(plan);
    }

    [Fact]
    public void Every_fault_comes_and_strikes_only_nodes_that_can_have_it()
    {
        FaultStep[] plan = [.. FaultPlan.Create(1, Nodes, FaultKinds.All).Take(Steps)];

        plan.Select(step => step.Kind).Distinct().ShouldBe(FaultKinds.All, ignoreOrder: true);
        plan.Where(step => step.Nodes.Contains("gateway1")).ShouldAllBe(step => step.Kind == FaultKind.Kill);
    }

    [Fact]
    public void Only_one_node_at_a_time_loses_its_data() => FaultPlan.Create(1, Nodes, FaultKinds.All).Take(Steps)
        .Where(step => step.Kind == FaultKind.Replace)
        .ShouldAllBe(step => step.Nodes.Count == 1);

    [Fact]
    public void A_cluster_from_urls_loses_the_data_of_one_machine_or_of_up_to_two_disks()
    {
        TargetNode[] nodes =
        [
            .. LocalMachines.Create("unused", StoreShape.Urls)
                .SelectMany(machine => LocalMachines.ToTargets(machine, StoreShape.Urls)),
        ];

        FaultPlan.Create(1, nodes, [FaultKind.Replace]).Take(Steps)
            .Select(step => $"{step.Nodes.Count} {nodes.Single(node => node.Name == step.Nodes[0]).Role}")
            .Distinct()
            .ShouldBe(["1 machine", "1 disk", "2 disk"], ignoreOrder: true);
    }

    [Fact]
    public void Several_nodes_at_once_are_of_one_role() => FaultPlan.Create(1, Nodes, FaultKinds.All).Take(Steps)
        .Where(step => step.Nodes.Count > 1)
        .ShouldAllBe(step => step.Nodes.SequenceEqual(new[] { "data1", "data2" }));

    [Fact]
    public void A_plan_without_a_possible_fault_is_refused() => Should.Throw<ArgumentException>(
        () => FaultPlan.Create(1, [Nodes[2]], [FaultKind.Replace]));

    [Fact]
    public void Names_of_faults_are_read_back_in_any_case()
    {
        foreach (FaultKind kind in FaultKinds.All)
        {
            FaultKinds.TryParse(FaultKinds.NameOf(kind).ToUpperInvariant(), out FaultKind read).ShouldBeTrue();
            read.ShouldBe(kind);
        }

        FaultKinds.TryParse("earthquake", out _).ShouldBeFalse();
    }

    private static string[] Describe(int seed) =>
        [.. FaultPlan.Create(seed, Nodes, FaultKinds.All).Take(Steps).Select(step => $"{step.Quiescence} {step}")];
}
