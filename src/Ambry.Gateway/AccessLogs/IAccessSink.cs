using Ambry.Access.Records;

namespace Ambry.Gateway.AccessLogs;

/// <summary>Receives the records of a process. It never waits for a disk and never throws. Thread safe.</summary>
public interface IAccessSink
{
    /// <summary>Whether a record would be used. A caller builds none otherwise.</summary>
    bool Wants(AccessCategory category);

    void Add(AccessCategory category, AccessRecord record);
}
