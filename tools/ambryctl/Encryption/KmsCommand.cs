using System.CommandLine;
using Ambry.Admin.Api;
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

    [TopLevelVerb("kms")]
    public static Command Create(ControlStreams io) =>
        new("kms", "Master keys for server-side encryption. --admin must name a gateway.")
        {
            Printing(
                io,
                new Command("create", "Create a key. Run 'kms export' or a backup afterwards.") { Name, VaultKey },
                KmsApi.Create,
                parsed => new(NameOf(parsed, io), parsed.GetValue(VaultKey))),
            List(io),
            Change(
                io,
                "rotate",
                "Encrypt new objects with a new version. Run 'kms export' or a backup afterwards.",
                KmsApi.Rotate),
            Change(io, "disable", "Refuse reads and writes with a key until it is enabled.", KmsApi.Disable),
            Change(io, "enable", "Let a key be used again.", KmsApi.Enable),
            JobVerbs.Verb(
                io,
                "schedule-deletion",
                "Disable a key and delete it after a waiting period. Exit 1 while anything needs the key.",
                KmsApi.ScheduleDeletion,
                (parsed, _) => new(parsed.GetValue(Name)!, parsed.GetValue(Days)),
                Name,
                Days),
            Change(io, "cancel-deletion", "Keep a key. It stays disabled.", KmsApi.CancelDeletion),
            Printing(
                io,
                new Command("export", "Print all keys as JSON, sealed by the key ring, for a rebuild.")
                {
                    KeyOptions.Json,
                },
                KmsApi.Export,
                _ => new NoRequest()),
            Printing(
                io,
                new Command("import", "Add the missing keys and versions of an export.") { Exported },
                KmsApi.Import,
                parsed => new(File.ReadAllBytes(parsed.GetValue(Exported)!))),
        };

    private static string NameOf(ParseResult parsed, ControlStreams io)
    {
        io.Result.Set("name", parsed.GetValue(Name)!);
        return parsed.GetValue(Name)!;
    }

    private static Command Change(
        ControlStreams io, string verb, string description, AdminOperation<MasterKeyRequest, TextLine> operation) =>
        Printing(io, new Command(verb, description) { Name }, operation, parsed => new(NameOf(parsed, io)));

    private static Command Printing<TRequest, TResponse>(
        ControlStreams io,
        Command command,
        AdminOperation<TRequest, TResponse> operation,
        Func<ParseResult, TRequest> request)
        where TRequest : class
        where TResponse : class
    {
        command.Options.Add(AdminTarget.Admin);
        command.Options.Add(ClusterOptions.Token);
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            io.Output.WriteLine((await target.CallAsync(operation, request(parsed), token)).Text);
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
            var keys = (await target.CallAsync(KmsApi.List, new NoRequest(), token)).Value.Keys;
            io.Result.Set("keys", keys);
            var table = new TextTable("NAME", "STATE", "VERSIONS", "CREATED");
            foreach (ListedMasterKey key in keys)
            {
                string versions = key.VaultKey is null ? Formats.Number(key.Versions) : $"in Vault as {key.VaultKey}";
                table.Add(key.Name, StateOf(key), versions, Formats.Time(key.CreatedAt));
            }

            await table.PrintAsync(io.Output);
            return keys.Any(key => key.MissingRingKeys is [_, ..]) ? ControlLine.Failed : 0;
        });
        return command;
    }

    private static string StateOf(ListedMasterKey key) =>
        key.MissingRingKeys is [_, ..] missing ? $"LOST: needs ring key {string.Join(", ", missing)}"
        : key.DeleteAt is { } at ? $"deletion after {Formats.Time(at)}"
        : key.State;
}
