namespace Ambry.Host;

/// <summary>
/// All settings of the runtime that apply to the whole process. The runtime reads them with its first pool thread or
/// socket, so an entry point applies a profile before its first await. An embedded server applies none, because the
/// process is not its own.
/// </summary>
internal enum RuntimeProfile
{
    /// <summary>Changes nothing.</summary>
    Default,

    /// <summary>A whole store in one process, which has the machine's cores to itself.</summary>
    SingleProcess,

    /// <summary>One process of a cluster, which may share its cores with others.</summary>
    ClusterNode,
}
