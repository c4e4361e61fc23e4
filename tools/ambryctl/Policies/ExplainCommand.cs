using System.CommandLine;
using System.Text.Json;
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

    private static readonly Option<string> Action = new("--action")
    {
        Description = "The action as policies name it, such as s3:GetObject.",
        HelpName = "ACTION",
        Required = true,
    };

    private static readonly Option<string> Resource = new("--resource")
    {
        Description = "An ARN, BUCKET, BUCKET/KEY, or '*'.",
        HelpName = "RESOURCE",
        Required = true,
    };

    private static readonly Option<string[]> Context = new("--context")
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
            var query = new[] { User, Action, Resource }.Select(option => Parameter(option, parsed.GetValue(option)!))
                .Concat((parsed.GetValue(Context) ?? []).Select(value => Parameter(Context, value)));
            string path = $"/access/explain?{string.Join('&', query)}";
            if (await target.TrySendAsync(HttpMethod.Get, path, token) is not { } reply)
            {
                return ControlLine.Failed;
            }

            var explanation = JsonSerializer.Deserialize<JsonElement>(reply);
            foreach (JsonProperty field in explanation.EnumerateObject())
            {
                io.Result.Set(field.Name, field.Value);
            }

            foreach (PlainText line in Describe(explanation))
            {
                await io.Output.WriteLineAsync(line.ToString());
            }

            return 0;
        });
        return command;
    }

    private static string Parameter(Option option, string value) =>
        $"{option.Name.TrimStart('-')}={Uri.EscapeDataString(value)}";

    private static IEnumerable<string> Describe(JsonElement all)
    {
        yield return $"{(Is(all, "isAllowed") ? "allowed" : "denied")} {Text(all, "cause")}";
        yield return $"  {Text(all, "principal")} {Text(all, "action")} {Text(all, "resource")}";
        foreach (JsonElement setting in all.GetProperty("settings").EnumerateArray())
        {
            yield return $"  {setting}";
        }

        var policies = all.GetProperty("statements").EnumerateArray()
            .GroupBy(one => $"{Text(one, "source")} {Text(one, "policyName")}".TrimEnd());
        foreach (var policy in policies)
        {
            yield return policy.Key;
            foreach (JsonElement one in policy)
            {
                string name = $"{Text(one, "number")} {(Is(one, "isDeny") ? "Deny" : "Allow")} {Text(one, "sid")}";
                yield return $"{(Is(one, "applies") ? '*' : ' ')} {name.TrimEnd()}: {Text(one, "detail")}";
            }
        }
    }

    private static bool Is(JsonElement element, string field) => element.GetProperty(field).GetBoolean();

    private static string Text(JsonElement element, string field) => element.GetProperty(field).ToString();
}
