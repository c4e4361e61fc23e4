using System.CommandLine;
using System.Text.Json;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Policies;

/// <summary>`ambryctl access who`: prints every principal that may do an action, with the cause.</summary>
internal static class WhoCommand
{
    public static Command Create(ControlStreams io)
    {
        var command = new Command("who", "List the accounts, users and roles that may do an action on a resource.")
        {
            ExplainCommand.Action, ExplainCommand.Resource, ExplainCommand.Context,
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var request = new ListAllowedRequest(
                parsed.GetValue(ExplainCommand.Action)!,
                parsed.GetValue(ExplainCommand.Resource)!,
                parsed.GetValue(ExplainCommand.Context),
                Marker: null);
            List<JsonElement> all = [];
            List<AllowedPrincipal> mappings = [];
            string? gap;
            do
            {
                (AllowedPrincipals page, string json) = await target.CallAsync(AccessApi.ListAllowed, request, token);
                all.AddRange(JsonElement.Parse(json).GetProperty("principals").EnumerateArray());
                foreach (PlainText line in page.Principals.Select(Describe))
                {
                    io.Output.WriteLine(line.ToString());
                }

                mappings.AddRange(page.Mappings ?? []);
                gap = page.Gap;
                request = request with { Marker = page.NextMarker };
            }
            while (request.Marker is not null);

            io.Result.Set("principals", JsonElement.Parse($"[{string.Join(',', all)}]"));
            io.Result.Set("mappings", mappings);
            foreach (PlainText line in mappings.Select(one => Describe(one with { Principal = $"LDAP {one.Name}" })))
            {
                io.Output.WriteLine(line.ToString());
            }

            io.Output.WriteLine($"{all.Count + mappings.Count} allowed");
            if (gap is not null)
            {
                io.Result.Set("gap", gap);
                io.Error.WriteLine(gap);
            }

            return 0;
        });
        return command;
    }

    private static string Describe(AllowedPrincipal one) =>
        $"{one.Principal} {one.Cause}{(one.Policies.Count > 0 ? ": " : "")}{string.Join(", ", one.Policies)}";
}
