using System.CommandLine;
using System.Text;
using Ambry.Control.Cluster;
using Ambry.Control.Credentials;
using Ambry.Control.MetadataStore;

namespace Ambry.Control.Encryption;

/// <summary>`ambryctl kms`: manages the master keys of SSE-KMS.</summary>
internal static class KmsCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The key id that S3 clients send." };

    private static readonly Argument<string> Exported = new("FILE") { Description = "The output of 'kms export'." };

    private static readonly Option<string> VaultKey = new("--vault-key")
    {
        Description = "Use this key of Vault's transit engine instead of a local key.",
        HelpName = "NAME",
    };

    private static readonly Option<int> Days = new("--days")
    {
        Description = "The waiting period, 7 to 30.",
        DefaultValueFactory = _ => 30,
    };

    [TopLevelVerb]
    public static Command Create(ControlStreams io)
    {
        Command create = Change(io, "create", "Create a key. Run 'kms export' or a backup afterwards.");
        create.Options.Add(VaultKey);
        return new Command("kms", "Master keys for server-side encryption. --admin must name a gateway.")
        {
            create,
            List(io),
            Change(io, "rotate", "Encrypt new objects with a new version. Run 'kms export' or a backup afterwards."),
            Change(io, "disable", "Refuse reads and writes with a key until it is enabled."),
            Change(io, "enable", "Let a key be used again."),
            JobVerbs.Verb(
                io,
                "schedule-deletion",
                "Disable a key and delete it after a waiting period. Exit 1 while anything needs the key.",
                (parsed, _) => $"{PathOf(parsed)}/schedule-deletion?days={Formats.Number(parsed.GetValue(Days))}",
                Name,
                Days),
            Change(io, "cancel-deletion", "Keep a key. It stays disabled."),
            Export(io),
            Import(io),
        };
    }

    private static string PathOf(ParseResult parsed) => $"/kms/keys/{Uri.EscapeDataString(parsed.GetValue(Name)!)}";

    private static Command Change(ControlStreams io, string verb, string description) =>
        Printing(io, new Command(verb, description) { Name }, (parsed, target, token) =>
        {
            io.Result.Set("name", parsed.GetValue(Name)!);
            string query = parsed.GetValue(VaultKey) is { } key ? $"?vaultKey={Uri.EscapeDataString(key)}" : "";
            return target.TrySendAsync(HttpMethod.Post, $"{PathOf(parsed)}/{verb}{query}", token);
        });

    private static Command Export(ControlStreams io) => Printing(
        io,
        new Command("export", "Print all keys as JSON, sealed by the key ring, for a rebuild.") { KeyOptions.Json },
        (_, target, token) => target.TrySendAsync(HttpMethod.Get, "/kms/export", token));

    private static Command Import(ControlStreams io) => Printing(
        io,
        new Command("import", "Add the missing keys and versions of an export.") { Exported },
        async (parsed, target, token) => await target.TakeAsync(await target.Client.PostAsync(
            target.Address, "/kms/import", await File.ReadAllBytesAsync(parsed.GetValue(Exported)!, token), token)));

    private static Command Printing(
        ControlStreams io, Command command, Func<ParseResult, AdminTarget, CancellationToken, Task<byte[]?>> send)
    {
        command.Options.Add(AdminTarget.Admin);
        command.Options.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            if (await send(parsed, target, token) is not { } body)
            {
                return ControlLine.Failed;
            }

            await io.Output.WriteAsync(Encoding.UTF8.GetString(body));
            return 0;
        });
        return command;
    }

    private static Command List(ControlStreams io)
    {
        var command = new Command("list", "Show the keys. Exit 1 if the gateway's key ring cannot open one.")
        {
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            if (await target.TrySendAsync(HttpMethod.Get, "/kms/keys", token) is not { } body)
            {
                return ControlLine.Failed;
            }

            if (KeyOptions.Parse<KeyList>(body) is not { Keys: { } keys })
            {
                await target.FailAsync("its response is not a list of keys");
                return ControlLine.Failed;
            }

            io.Result.Set("keys", keys);
            var table = new TextTable("NAME", "STATE", "VERSIONS", "CREATED");
            foreach (ListedKey key in keys)
            {
                string versions = key.VaultKey is null ? Formats.Number(key.Versions) : $"in Vault as {key.VaultKey}";
                table.Add(key.Name, StateOf(key), versions, Formats.Time(key.CreatedAt));
            }

            await table.PrintAsync(io.Output);
            return keys.Any(key => key.MissingRingKeys is [_, ..]) ? ControlLine.Failed : 0;
        });
        return command;
    }

    private static string StateOf(ListedKey key) =>
        key.MissingRingKeys is [_, ..] missing ? $"LOST: needs ring key {string.Join(", ", missing)}"
        : key.DeleteAt is { } at ? $"deletion after {Formats.Time(at)}"
        : key.State;

    private sealed record KeyList(IReadOnlyList<ListedKey>? Keys);

    private sealed record ListedKey(
        string Name,
        string State,
        DateTimeOffset CreatedAt,
        DateTimeOffset? DeleteAt,
        string? VaultKey,
        int Versions,
        IReadOnlyList<string>? MissingRingKeys);
}
