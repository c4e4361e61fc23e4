using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Credentials;

/// <summary>`ambryctl user`: manages non-root bucket owners and their access keys.</summary>
internal static class UserCommand
{
    private const string IamHint = "`aws iam list-users` shows IAM users, such as those from MinIO.";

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

    [TopLevelVerb("user")]
    public static Command Create(ControlStreams io)
    {
        var command = new Command(
            "user",
            "Add accounts, list people, and lock them out. An account reaches only its own buckets.");
        command.Subcommands.Add(Add(io));
        command.Subcommands.Add(List(io));
        command.Subcommands.Add(ListPeople(io));
        command.Subcommands.Add(Remove(io));
        command.Subcommands.Add(Switch(
            io, "disable", "Lock out: refuse all keys, and end all sessions and share links.", AccountApi.Disable));
        command.Subcommands.Add(Switch(
            io, "enable", "Admit again. Earlier sessions and share links stay ended.", AccountApi.Enable));
        command.Subcommands.Add(ListDisabled(io));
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
            var wanted = new CreateAccountRequest(
                parsed.GetValue(NewId),
                parsed.GetValue(Name),
                parsed.GetValue(Email),
                parsed.GetValue(AccountId),
                parsed.GetValue(KeyOptions.AccessKey),
                await KeyOptions.ReadSecretAsync(parsed, io));
            (CreatedAccount made, string json) = await target.CallAsync(AccountApi.Create, wanted, token);
            io.Output.WriteLine(parsed.GetValue(KeyOptions.Json)
                ? json
                : $"user        {made.Id}\naccount id  {made.AccountId}\n"
                    + KeyOptions.Describe(made.AccessKey, made.SecretKey));
            return 0;
        });
        return command;
    }

    private static Command List(ControlStreams io)
    {
        var command = new Command("list", $"Show the accounts, and how many keys and buckets each has. {IamHint}")
        {
            AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (AccountList list, string json) = await target.CallAsync(AccountApi.List, new NoRequest(), token);
            var table = new TextTable("ID", "NAME", "E-MAIL", "ACCOUNT ID", "KEYS", "BUCKETS");
            foreach (ListedAccount one in list.Accounts)
            {
                table.Add(
                    one.Id, one.Name, one.Email, one.AccountId, $"{one.AccessKeys.Count}", $"{one.Buckets.Count}");
            }

            if (parsed.GetValue(KeyOptions.Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await table.PrintAsync(io.Output);
                if (list.Accounts.Count == 0)
                {
                    io.Error.WriteLine($"There is no account beside root. {IamHint}");
                }
            }

            return 0;
        });
        return command;
    }

    private static Command ListPeople(ControlStreams io)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "Shows only the people that this name stands for.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("people", "Show the local, LDAP and OIDC people under the names that all verbs take.")
        {
            name, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (PeopleList list, _) = await target.CallAsync(PeopleApi.List, new(parsed.GetValue(name)), token);
            var table = new TextTable("NAME", "KIND", "STATE", "KEYS", "POLICIES");
            foreach (ListedPerson one in list.People)
            {
                table.Add(one.Name, one.Kind, one.State, $"{one.Keys}", string.Join(", ", one.Policies));
            }

            await table.PrintAsync(io.Output);
            io.Result.Set("people", list.People);
            return 0;
        });
        return command;
    }

    private static Command Switch(
        ControlStreams io, string verb, string description, AdminOperation<IdentityRequest, TextLine> operation)
    {
        var name = new Argument<string>("NAME")
        {
            Description = "An account, or a person: root/ann, ldap#ann, a DN, ISSUER#NAME or an ARN.",
        };
        var command = new Command(verb, description) { name, AdminTarget.Admin, ClusterOptions.Token };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.ReportAsync(operation, new IdentityRequest(parsed.GetValue(name)!), token);
            io.Result.Set("name", parsed.GetValue(name)!);
            return 0;
        });
        return command;
    }

    private static Command ListDisabled(ControlStreams io)
    {
        var command = new Command("disabled", "Show the accounts, people and names that are locked out.")
        {
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (DisabledIdentities all, _) = await target.CallAsync(AccountApi.ListDisabled, new NoRequest(), token);
            io.Result.Set("names", all.Names);
            foreach (PlainText name in all.Names)
            {
                io.Output.WriteLine(name.ToString());
            }

            io.Result.Set("unmatched", all.Unmatched ?? []);
            foreach (PlainText name in all.Unmatched ?? [])
            {
                io.Error.WriteLine($"warning: {name} stops the keys of no stored person");
            }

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
            var request = new DeleteAccountRequest(parsed.GetValue(Id)!, parsed.GetValue(BucketsTo));
            await target.PrintAsync(AccountApi.Delete, request, token);
            io.Result.Set("id", request.Id);
            return 0;
        });
        return command;
    }
}
