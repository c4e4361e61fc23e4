using System.CommandLine;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access`: the verbs for permissions.</summary>
internal static class AccessCommand
{
    [TopLevelVerb("access")]
    public static Command Create(ControlStreams io) => new("access", "Permissions, and IAM entities as code.")
    {
        ExplainCommand.Create(io), WhoCommand.Create(io),
        AccessFileCommand.CreatePlan(io), AccessFileCommand.CreateApply(io),
    };
}
