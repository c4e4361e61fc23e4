using System.CommandLine;
using System.Text;
using System.Text.Json;
using Ambry.Control.Cluster;

namespace Ambry.Control.Credentials;

/// <summary>`ambryctl user`: manages non-root bucket owners and their access keys.</summary>
internal static class UserCommand
{
    private static readonly Argument<string> Id = new("ID")
    {
        Description = "The user's id, as list shows it.",
    };

    private static readonly Option<string> NewId = new("--id")
    {
        Description = "The canonical id, as S3 shows it for an owner; 64 hex digits are made up otherwise.",
        HelpName = "ID",
    };

    private static readonly Option<string> Name = new("--name")
    {
        Description = "The name that is shown; the id otherwise.",
        HelpName = "NAME",
    };

    private static readonly Option<string> Email = new("--email")
    {
        Description = "For people; nothing is sent there.",
        HelpName = "MAIL",
    };

    private static readonly Option<string> AccountId = new("--account-id")
    {
        Description = "12 digits, which clients name in x-amz-expected-bucket-owner; made up otherwise.",
        HelpName = "DIGITS",
    };

    private static readonly Option<string> BucketsTo = new("--buckets-to")
    {
        Description = "The new owner of the user's buckets: another user's id, or root.",
        HelpName = "ID",
    };

    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "user",
            "Owners of buckets beside the root owner; each reaches only its own.");
        command.Subcommands.Add(Add(io));
        command.Subcommands.Add(List(io));
        command.Subcommands.Add(Remove(io));
        command.Subcommands.Add(CredentialCommand.Create(io, "key"));
        return command;
    }

    private static Command Add(ControlStreams io)
    {
        var command = new Command(
            "add", "Make a user with an access key, whose secret is shown now and never again.")
        {
            NewId, Name, Email, AccountId, KeyOptions.AccessKey, KeyOptions.SecretKey, AdminTarget.Admin,
            ClusterOptions.Token, KeyOptions.Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var wanted = new
            {
                Id = parsed.GetValue(NewId),
                Name = parsed.GetValue(Name),
                Email = parsed.GetValue(Email),
                AccountId = parsed.GetValue(AccountId),
                AccessKey = parsed.GetValue(KeyOptions.AccessKey),
                SecretKey = await KeyOptions.ReadSecretAsync(parsed, io),
            };
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(wanted, KeyOptions.Web);
            AdminAnswer answer = await target.Client.PostAsync(target.Address, "/users", json, token);
            if (await target.TakeAsync(answer) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<KnownUser>(body) is not { Id: not null } made
                || KeyOptions.Parse<NewKey>(body) is not { AccessKey: not null, SecretKey: not null } key)
            {
                await target.FailAsync("its answer is no user");
                return ControlLine.Failed;
            }

            await io.Output.WriteLineAsync(parsed.GetValue(KeyOptions.Json)
                ? Encoding.UTF8.GetString(body).Trim()
                : $"user        {made.Id}\naccount id  {made.AccountId}\n{key.Text}");
            return 0;
        });
        return command;
    }

    private static Command List(ControlStreams io)
    {
        var command = new Command("list", "Show the users, and how many keys and buckets each has.")
        {
            AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            if (await target.TrySendAsync(HttpMethod.Get, "/users", token) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<UserList>(body) is not { Users: not null } list)
            {
                await target.FailAsync("its answer is no list of users");
                return ControlLine.Failed;
            }

            if (parsed.GetValue(KeyOptions.Json))
            {
                await io.Output.WriteAsync(Encoding.UTF8.GetString(body));
                return 0;
            }

            var table = new TextTable("ID", "NAME", "E-MAIL", "ACCOUNT ID", "KEYS", "BUCKETS");
            foreach (KnownUser user in list.Users)
            {
                table.Add(
                    user.Id ?? "",
                    user.Name ?? "",
                    user.Email ?? "",
                    user.AccountId ?? "",
                    $"{user.AccessKeys?.Count ?? 0}",
                    $"{user.Buckets?.Count ?? 0}");
            }

            await table.PrintAsync(io.Output);
            return 0;
        });
        return command;
    }

    private static Command Remove(ControlStreams io)
    {
        var command = new Command("remove", "Forget a user and its keys. One that owns buckets needs --buckets-to.")
        {
            Id, BucketsTo, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            string heir = parsed.GetValue(BucketsTo) is { Length: > 0 } given
                ? $"?bucketsTo={Uri.EscapeDataString(given)}"
                : "";
            string path = $"/users/{Uri.EscapeDataString(parsed.GetValue(Id)!)}{heir}";
            if (await target.TrySendAsync(HttpMethod.Delete, path, token) is not { } body)
            {
                return ControlLine.Failed;
            }

            io.Result.Set("id", parsed.GetValue(Id)!);
            await io.Output.WriteLineAsync(Encoding.UTF8.GetString(body).Trim());
            return 0;
        });
        return command;
    }

    private sealed record UserList(IReadOnlyList<KnownUser>? Users);

    private sealed record KnownUser(
        string? Id,
        string? Name,
        string? Email,
        string? AccountId,
        IReadOnlyList<string>? AccessKeys,
        IReadOnlyList<string>? Buckets);
}
