using System.CommandLine;

namespace Ambry.Control.Cluster;

/// <summary>`ambryctl cluster`: the verbs about the cluster map.</summary>
internal static class ClusterCommand
{
    [TopLevelVerb("cluster")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "cluster",
            "Add, replace and retire disks and machines. A disk set and a cluster from URLs mostly need add, replace "
            + "and decommission. The other commands make, show and change the cluster map: a file "
            + "(--map), or that of a running cluster (--admin, any node of it).")
        {
            InitCommand.Create(io), SecretCommand.Create(io), ShowCommand.Create(io), PushCommand.Create(io),
            DecommissionCommand.Create(io), RebalanceCommand.Create(io), GiveUpCommand.Create(io),
            RemovePartitionsCommand.Create(io),
        };
        foreach (Command verb in EditVerbs.Create(io).Concat(LayoutVerbs.Create(io)))
        {
            command.Subcommands.Add(verb);
        }

        return command;
    }
}
