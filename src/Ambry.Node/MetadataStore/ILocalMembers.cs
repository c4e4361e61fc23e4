using Ambry.Metadata.Raft;

namespace Ambry.Node.MetadataStore;

/// <summary>The Raft members on the disks of a set. They open and close with their disks. Thread safe.</summary>
internal interface ILocalMembers
{
    IReadOnlyList<MetadataNode> Members { get; }

    /// <summary>Why the members cannot form their groups; null when nothing is known.</summary>
    string? MemberFault { get; }
}
