using System.CommandLine;
using System.Text;
using System.Text.Json;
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

    public static Command Create(ControlStreams io, string name)
    {
        var command = new Command(
            name,
            "Access keys of S3 clients, beside the root key. Every gateway takes a change over within a second.");
        command.Subcommands.Add(CreateKey(io));
        command.Subcommands.Add(List(io));
        command.Subcommands.Add(Change(io, "enable", "Let a key be used again.", HttpMethod.Post, "/enable"));
        command.Subcommands.Add(
            Change(io, "disable", "Refuse a key until it is enabled.", HttpMethod.Post, "/disable"));
        command.Subcommands.Add(Change(io, "delete", "Forget a key for good.", HttpMethod.Delete, ""));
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
            if (await target.TrySendAsync(HttpMethod.Post, "/credentials/seal", token) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<SealAnswer>(body) is not { KeyId: not null, Unreadable: not null } done)
            {
                await target.FailAsync("its answer is no report");
                return ControlLine.Failed;
            }

            io.Result.Set("keyId", done.KeyId);
            io.Result.Set("sealed", done.Sealed);
            io.Result.Set("unreadable", done.Unreadable);
            await io.Output.WriteLineAsync($"{Formats.Count(done.Sealed, "secret")} sealed with key {done.KeyId}");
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
            var wanted = new
            {
                Note = parsed.GetValue(Note),
                User = parsed.GetValue(User),
                AccessKey = parsed.GetValue(KeyOptions.AccessKey),
                SecretKey = await KeyOptions.ReadSecretAsync(parsed, io),
            };
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(wanted, KeyOptions.Web);
            AdminAnswer answer = await target.Client.PostAsync(target.Address, "/credentials", json, token);
            if (await target.TakeAsync(answer) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<NewKey>(body) is not { AccessKey: not null, SecretKey: not null } made)
            {
                await target.FailAsync("its answer is no key");
                return ControlLine.Failed;
            }

            await io.Output.WriteLineAsync(parsed.GetValue(KeyOptions.Json)
                ? Encoding.UTF8.GetString(body).Trim()
                : made.Text);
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
            if (await target.TrySendAsync(HttpMethod.Get, "/credentials", token) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<KeyList>(body) is not { Credentials: not null } list)
            {
                await target.FailAsync("its answer is no list of keys");
                return ControlLine.Failed;
            }

            if (parsed.GetValue(KeyOptions.Json))
            {
                await io.Output.WriteAsync(Encoding.UTF8.GetString(body));
                return 0;
            }

            bool showsUse = parsed.GetValue(lastUsed);
            string[] useTitles = showsUse ? ["LAST USED", "SERVICE"] : [];
            var table = new TextTable(["ACCESS KEY", "USER", "STATE", "CREATED", .. useTitles, "NOTE"]);
            foreach (KnownKey key in list.Credentials)
            {
                string state = key.IsEnabled ? "enabled" : "disabled";
                string user = $"{key.User ?? "root"}{(key.IamUser is null ? "" : "/")}{key.IamUser}";
                string[] use = showsUse ? [Formats.Time(key.LastUsedAt), key.LastUsedService ?? "-"] : [];
                table.Add([key.AccessKey, user, state, Formats.Time(key.CreatedAt), .. use, key.Note]);
            }

            await table.PrintAsync(io.Output);
            return 0;
        });
        return command;
    }

    private static Command Change(
        ControlStreams io, string name, string description, HttpMethod method, string suffix)
    {
        var command = new Command(name, description)
        {
            Key, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            string path = $"/credentials/{Uri.EscapeDataString(parsed.GetValue(Key)!)}{suffix}";
            if (await target.TrySendAsync(method, path, token) is not { } body)
            {
                return ControlLine.Failed;
            }

            io.Result.Set("accessKey", parsed.GetValue(Key)!);
            await io.Output.WriteLineAsync(Encoding.UTF8.GetString(body).Trim());
            return 0;
        });
        return command;
    }

    private sealed record SealAnswer(string? KeyId, int Sealed, IReadOnlyList<string>? Unreadable);

    private sealed record KeyList(IReadOnlyList<KnownKey>? Credentials);

    private sealed record KnownKey(
        string AccessKey,
        string? User,
        string? IamUser,
        bool IsEnabled,
        DateTimeOffset CreatedAt,
        string Note,
        DateTimeOffset? LastUsedAt = null,
        string? LastUsedService = null);
}
