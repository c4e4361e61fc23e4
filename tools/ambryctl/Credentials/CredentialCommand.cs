using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.Credentials;

/// <summary>`ambryctl credential`, or `ambryctl user key`: manages S3 access keys other than the root key.</summary>
internal static class CredentialCommand
{
    private static readonly Argument<string> Key = new("ACCESS-KEY")
    {
        Description = "The access key, as list shows it.",
    };

    private static readonly Option<string> Note = new("--note")
    {
        Description = "The key's purpose, up to 256 characters.",
        HelpName = "TEXT",
    };

    private static readonly Option<string> User = new("--user")
    {
        Description = "Whose key it will be: an account's id, or ACCOUNT/USER for an IAM user; else the root owner's.",
        HelpName = "ID",
    };

    [TopLevelVerb("credential")]
    public static Command Create(ControlStreams io) => Create(io, "credential");

    public static Command Create(ControlStreams io, string name)
    {
        var command = new Command(
            name,
            "Access keys of S3 clients, beside the root key. Every gateway takes a change over within a second.");
        command.Subcommands.Add(CreateKey(io));
        command.Subcommands.Add(List(io));
        command.Subcommands.Add(Change(io, "enable", "Let a key be used again.", AccessKeyApi.Enable));
        command.Subcommands.Add(Change(io, "disable", "Refuse a key until it is enabled.", AccessKeyApi.Disable));
        command.Subcommands.Add(Change(io, "delete", "Forget a key for good.", AccessKeyApi.Delete));
        command.Subcommands.Add(Seal(io));
        return command;
    }

    private static Command Seal(ControlStreams io)
    {
        var command = new Command(
            "seal",
            "Seal the secrets of all keys with the first key of the key ring, and every new one from now on. In a "
            + "cluster every process needs that ring first.")
        {
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (SealedKeys done, _) = await target.CallAsync(AccessKeyApi.Seal, new NoRequest(), token);
            io.Result.Set("keyId", done.KeyId);
            io.Result.Set("sealed", done.Sealed);
            io.Result.Set("unreadable", done.Unreadable);
            io.Output.WriteLine($"{Formats.Count(done.Sealed, "secret")} sealed with key {done.KeyId}");
            foreach (PlainText accessKey in done.Unreadable)
            {
                await target.FailAsync($"access key {accessKey} is sealed with a key that is not in the ring");
            }

            return done.Unreadable.Count == 0 ? 0 : ControlLine.Failed;
        });
        return command;
    }

    private static Command CreateKey(ControlStreams io)
    {
        var command = new Command(
            "create", "Make an access key with its secret, which is shown now and never again.")
        {
            User, KeyOptions.AccessKey, KeyOptions.SecretKey, Note, AdminTarget.Admin, ClusterOptions.Token,
            KeyOptions.Json,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            var wanted = new CreateAccessKeyRequest(
                parsed.GetValue(Note),
                parsed.GetValue(User),
                parsed.GetValue(KeyOptions.AccessKey),
                await KeyOptions.ReadSecretAsync(parsed, io));
            (CreatedAccessKey made, string json) = await target.CallAsync(AccessKeyApi.Create, wanted, token);
            io.Output.WriteLine(
                parsed.GetValue(KeyOptions.Json) ? json : KeyOptions.Describe(made.AccessKey, made.SecretKey));
            return 0;
        });
        return command;
    }

    private static Command List(ControlStreams io)
    {
        var lastUsed = new Option<bool>("--last-used")
        {
            Description = "Also show when each key last signed a request, and for which service.",
        };
        var command = new Command("list", "Show the keys, without their secrets.")
        {
            AdminTarget.Admin, ClusterOptions.Token, KeyOptions.Json, lastUsed,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (AccessKeyList list, string json) = await target.CallAsync(AccessKeyApi.List, new NoRequest(), token);
            bool showsUse = parsed.GetValue(lastUsed);
            string[] useTitles = showsUse ? ["LAST USED", "SERVICE"] : [];
            var table = new TextTable(["ACCESS KEY", "USER", "STATE", "CREATED", .. useTitles, "NOTE"]);
            foreach (ListedAccessKey key in list.Keys)
            {
                string state = key.State ?? (key.IsEnabled ? "enabled" : "disabled");
                string user = key.Person ?? $"{key.Account ?? "root"}{(key.IamUser is null ? "" : "/")}{key.IamUser}";
                string[] use = showsUse ? [Formats.Time(key.LastUsedAt), key.LastUsedService ?? "-"] : [];
                table.Add([key.AccessKey, user, state, Formats.Time(key.CreatedAt), .. use, key.Note]);
            }

            if (parsed.GetValue(KeyOptions.Json))
            {
                io.Output.WriteLine(json);
            }
            else
            {
                await table.PrintAsync(io.Output);
            }

            return 0;
        });
        return command;
    }

    private static Command Change(
        ControlStreams io, string name, string description, AdminOperation<AccessKeyRequest, TextLine> operation)
    {
        var command = new Command(name, description)
        {
            Key, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.PrintAsync(operation, new AccessKeyRequest(parsed.GetValue(Key)!), token);
            io.Result.Set("accessKey", parsed.GetValue(Key)!);
            return 0;
        });
        return command;
    }
}
