using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Credentials;

/// <summary>`ambryctl ldap`: the people and groups of a directory, and their policies.</summary>
internal static class LdapCommand
{
    private static readonly Argument<string> Policy = new("POLICY") { Description = "A policy, such as readwrite." };

    private static readonly Argument<string> Person = new("NAME") { Description = "A login name or a DN." };

    private static readonly Option<string> User =
        new("--user") { Description = "A person's login name or DN.", HelpName = "NAME" };

    private static readonly Option<string> Group = new("--group") { Description = "A group.", HelpName = "DN" };

    private static readonly Option<bool> Adopt = new("--adopt")
    {
        Description = "After the directory was rebuilt: give each person's keys to the entry that now has the DN.",
    };

    [TopLevelVerb("ldap")]
    public static Command Create(ControlStreams io) => new("ldap", "The people and groups of an LDAP directory.")
    {
        Change(io, "attach", "Give a policy to a user or group.", LdapApi.Attach),
        Change(io, "detach", "Take a policy from a user or group.", LdapApi.Detach),
        Verb(io, new("list", "List the attached policies, and the people who have signed in."), ListAsync),
        Verb(io, new("find", "Ask the directory for a person's groups, and show the policies.") { Person }, FindAsync),
        Verb(io, new("check", "Test the directory, and suspend absent people; 1 for a fault.") { Adopt }, CheckAsync),
        Verb(io, new("remove", "End a person's sessions and delete the person's keys.") { Person }, RemoveAsync),
    };

    private static Command Verb(ControlStreams io, Command command, Func<Run, Task<int>> act)
    {
        command.Add(AdminTarget.Admin);
        command.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            return await act(new Run(io, parsed, target, token));
        });
        return command;
    }

    private static Command Change(
        ControlStreams io, string name, string help, AdminOperation<LdapPolicyRequest, TextLine> operation) =>
        Verb(io, new(name, help) { Policy, User, Group }, async run =>
        {
            ParseResult parsed = run.Parsed;
            LdapPolicyRequest request = (parsed.GetValue(User) is null) != (parsed.GetValue(Group) is null)
                ? new(parsed.GetValue(Policy)!, parsed.GetValue(User), parsed.GetValue(Group))
                : throw new UsageException("Give either --user or --group.");
            await run.Target.PrintAsync(operation, request, run.Token);
            io.Result.Set("policy", request.Policy);
            return 0;
        });

    private static async Task<int> ListAsync(Run run)
    {
        var (all, _) = await run.Target.CallAsync(LdapApi.List, new(), run.Token);
        await run.PrintAsync(all.Mappings
            .Select(one => $"{(one.IsGroup ? "group" : "user")} {one.Dn}: {Join(one.Policies)}")
            .DefaultIfEmpty("No policy is attached.")
            .Concat(all.People.Select(
                one => $"{(one.SuspendedAt is null ? "signed in" : "suspended")}: {Describe(one)}")));
        run.Io.Result.Set("mappings", all.Mappings);
        run.Io.Result.Set("people", all.People);
        return 0;
    }

    private static async Task<int> FindAsync(Run run)
    {
        var (person, _) = await run.Target.CallAsync(LdapApi.Find, new(run.Parsed.GetValue(Person)!), run.Token);
        await run.PrintAsync([Describe(person), .. (person.Groups ?? []).Select(dn => $"member of {dn}")]);
        run.Io.Result.Set("person", person);
        return 0;
    }

    private static async Task<int> CheckAsync(Run run)
    {
        var (check, _) = await run.Target.CallAsync(
            run.Parsed.GetValue(Adopt) ? LdapApi.Adopt : LdapApi.Check, new(), run.Token);
        await run.PrintAsync(
        [
            $"{check.Confirmed} confirmed, {check.Removed} removed, {check.Unconfirmed} unconfirmed",
            .. check.Resumed + check.Deleted > 0 ? [$"{check.Resumed} resumed, {check.Deleted} deleted"] : (string[])[],
            .. check.Notes ?? [],
        ]);
        if (check.Fault is not null)
        {
            await run.Target.FailAsync(check.Fault);
        }

        run.Io.Result.Set("check", check);
        return check.Fault is null ? 0 : 1;
    }

    private static async Task<int> RemoveAsync(Run run)
    {
        var request = new LdapPersonRequest(run.Parsed.GetValue(Person)!);
        await run.Target.PrintAsync(LdapApi.Remove, request, run.Token);
        run.Io.Result.Set("name", request.Name);
        return 0;
    }

    private static string Describe(LdapPerson person) => $"{person.Login} ({person.Dn}): {Join(person.Policies)}";

    private static string Join(IEnumerable<string> policies) => string.Join(", ", policies.DefaultIfEmpty("no policy"));

    private sealed record Run(ControlStreams Io, ParseResult Parsed, AdminTarget Target, CancellationToken Token)
    {
        public Task PrintAsync(IEnumerable<string> lines) =>
            Io.Output.WriteLineAsync(string.Join(Environment.NewLine, lines));
    }
}
