using System.CommandLine;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access`: the verbs for permissions.</summary>
internal static class AccessCommand
{
    public static Command Create(ControlStreams io) => new("access", "Permissions on buckets and objects.")
    {
        ExplainCommand.Create(io),
    };
}
