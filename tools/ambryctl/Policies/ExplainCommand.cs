using System.CommandLine;
using System.Text.Json;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access explain`: prints a gateway's decision and every statement that took part.</summary>
internal static class ExplainCommand
{
    private static readonly Option<string> User = new("--user")
    {
        Description = "An account, ACCOUNT/USER, the ARN of a user or role, an access key, or 'anonymous'.",
        HelpName = "NAME",
        Required = true,
    };

    public static readonly Option<string> Action = new("--action")
    {
        Description = "The action as policies name it, such as s3:GetObject.",
        HelpName = "ACTION",
        Required = true,
    };

    public static readonly Option<string> Resource = new("--resource")
    {
        Description = "An ARN, BUCKET, BUCKET/KEY, or '*'.",
        HelpName = "RESOURCE",
        Required = true,
    };

    public static readonly Option<string[]> Context = new("--context")
    {
        Description = "A condition key of the request, such as aws:SourceIp=10.0.0.1; may be repeated. "
            + "By default the request arrives now, over TLS, from no address.",
        HelpName = "KEY=VALUE",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command("explain", "Show whether a request would be allowed, and which statements decide.")
        {
            User, Action, Resource, Context, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new ExplainAccessRequest(
                parsed.GetValue(User)!, parsed.GetValue(Action)!, parsed.GetValue(Resource)!, parsed.GetValue(Context));
            (AccessExplanation explanation, string json) = await target.CallAsync(AccessApi.Explain, request, token);
            foreach (JsonProperty field in JsonElement.Parse(json).EnumerateObject())
            {
                io.Result.Set(field.Name, field.Value);
            }

            foreach (PlainText line in Describe(explanation))
            {
                io.Output.WriteLine(line.ToString());
            }

            return 0;
        });
        return command;
    }

    private static IEnumerable<string> Describe(AccessExplanation all)
    {
        yield return $"{(all.IsAllowed ? "allowed" : "denied")} {all.Cause}";
        yield return $"  {all.Principal} {all.Action} {all.Resource}";
        foreach (string setting in all.Settings)
        {
            yield return $"  {setting}";
        }

        foreach (var policy in all.Statements.GroupBy(one => $"{one.Source} {one.PolicyName}".TrimEnd()))
        {
            yield return policy.Key;
            foreach (StatementResult one in policy)
            {
                string name = $"{one.Number} {(one.IsDeny ? "Deny" : "Allow")} {one.Sid}";
                yield return $"{(one.Applies ? '*' : ' ')} {name.TrimEnd()}: {one.Detail}";
            }
        }
    }
}
