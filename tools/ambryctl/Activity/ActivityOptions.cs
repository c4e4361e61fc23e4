using System.CommandLine;
using Ambry.Access.Records;
using Ambry.Control.Cluster;

namespace Ambry.Control.Activity;

/// <summary>The options that `trace`, `top` and `log` share.</summary>
internal static class ActivityOptions
{
    public static readonly Option<bool> Json = new("--json") { Description = "One JSON object per line." };

    public static readonly Option<string[]> Admins = new("--admin")
    {
        Description = "The admin listener of a gateway. Repeat it, or use commas, to cover several.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => ["127.0.0.1:9001"],
    };

    private static readonly Option<string> Bucket = new("--bucket") { Description = "Only this bucket." };
    private static readonly Option<string> Key = new("--key") { Description = "Only this key." };
    private static readonly Option<string> Prefix = new("--prefix") { Description = "Only keys with this prefix." };
    private static readonly Option<string> Address = new("--address") { Description = "Only this client address." };
    private static readonly Option<string> RequestId = new("--request-id") { Description = "Only this request." };
    private static readonly Option<bool> Errors = new("--errors") { Description = "Only failed requests." };
    private static readonly Option<int?> Status = Number("--status", "Only this HTTP status.", 599);

    private static readonly Option<int?> Slow =
        Number("--slow", "Only requests that took at least this many milliseconds.", int.MaxValue);

    private static readonly Option<string> Principal = new("--principal")
    {
        Description = "Only this caller: a name, an ARN, an access key or an account number.",
    };

    private static readonly Option<string> Operation = new("--operation")
    {
        Description = "Only operations whose name contains this, such as 'delete'.",
    };

    public static Option<int?> Number(string name, string description, int max) => new(name)
    {
        Description = description,
        HelpName = "N",
        CustomParser = argument =>
        {
            if (int.TryParse(argument.Tokens[0].Value, out int number) && number >= 1 && number <= max)
            {
                return number;
            }

            argument.AddError($"{name} must be a number from 1 to {max}.");
            return null;
        },
    };

    public static Command CreateCommand(string name, string description, params Option[] own)
    {
        var command = new Command(name, description)
        {
            Admins, ClusterOptions.Token, Json, Bucket, Key, Prefix, Principal, Address, Operation, RequestId, Status,
            Errors, Slow,
        };
        Array.ForEach(own, command.Options.Add);
        return command;
    }

    public static T ReadFilter<T>(ParseResult parsed)
        where T : AccessFilter, new() => new()
        {
            Bucket = parsed.GetValue(Bucket),
            Key = parsed.GetValue(Key),
            Prefix = parsed.GetValue(Prefix),
            Principal = parsed.GetValue(Principal),
            Address = parsed.GetValue(Address),
            Operation = parsed.GetValue(Operation),
            RequestId = parsed.GetValue(RequestId),
            Status = parsed.GetValue(Status),
            Errors = parsed.GetValue(Errors),
            MillisecondsMin = parsed.GetValue(Slow),
        };
}
