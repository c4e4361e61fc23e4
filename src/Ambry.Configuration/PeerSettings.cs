using System.Text.Json;
using Ambry.Network;
using Ambry.Replication;

namespace Ambry.Configuration;

/// <summary>The keys of the connections and the replication between nodes. Immutable.</summary>
internal static class PeerSettings
{
    public static readonly SettingsKey<string> SecretPath = SettingsKeys.Text(
        "clusterSecret.file",
        null,
        "a file, for `ambry` alone to read",
        "The secret by which the processes of a cluster authenticate each other; `ambryctl cluster init` and `cluster "
        + "secret` create one. A process uses the first line and accepts every line. A changed file is reloaded "
        + "within seconds. The environment variable `AMBRY_CLUSTER_SECRET` holds the secret itself and takes "
        + "precedence.");

    public static readonly SettingsKey<bool> SecretRequired = SettingsKeys.Switch(
        "clusterSecret.required",
        true,
        "Whether this process refuses peers without the secret. Use `false` while you add the secret to a running "
        + "cluster.");

    public static readonly SettingsKey<string> Certificate = SettingsKeys.Text(
        "peerTls.certificate",
        null,
        "a PEM file",
        "Certificate of this process towards other nodes. With it all connections between nodes use mutual TLS. "
        + "Replaced files of `peerTls` are reloaded within seconds.");

    public static readonly SettingsKey<string> PrivateKey = SettingsKeys.Text(
        "peerTls.key", null, "a PEM file", "Private key of that certificate.");

    public static readonly SettingsKey<string> Authority = SettingsKeys.Text(
        "peerTls.authority",
        null,
        "a PEM file",
        "Authority that the certificates of other nodes must come from. List both while you replace one.");

    public static readonly SettingsKey<string> Refused = SettingsKeys.Text(
        "peerTls.refused",
        null,
        "a file",
        "Serial numbers of certificates that are refused, one a line. A changed file is reloaded within seconds, and "
        + "ends their connections.");

    public static readonly SettingsKey<IReadOnlyList<PeerRoute>> Routes = new()
    {
        Name = "routes",
        Type = "list of {\"to\", \"via\"}",
        Default = "[]",
        Range = "`HOST:PORT` each",
        Meaning = "Connections meant for the node `to` are made to `via`: tunnels between data centres, NAT.",
        Absent = [],
        Parse = (JsonElement element, out IReadOnlyList<PeerRoute>? value, out string fault) =>
        {
            fault = "must be a list of {\"to\": \"HOST:PORT\", \"via\": \"HOST:PORT\"}";
            return SettingsKeys.TryList(element, PeerRoutes.TryRead, out value);
        },
    };

    public static readonly SettingsKey<InterMode> ReplicationMode = SettingsKeys.Choice(
        "replication.between",
        InterMode.AllToAll,
        "Which replicas pull between data centres: `allToAll` all, `leaderBased` the leader of each data centre.");

    public static readonly SettingsKey<int> WorkersWithin = SettingsKeys.Number(
        "replication.workersWithin", 4, 1, 64, "Concurrent rounds with peers of the same data centre.");

    public static readonly SettingsKey<int> WorkersBetween = SettingsKeys.Number(
        "replication.workersBetween", 2, 1, 64, "Concurrent rounds with peers of other data centres.");

    public static readonly SettingsKey<long> RateWithin = SettingsKeys.Bytes(
        "replication.rateWithin", "0", "0", null, "Bytes a second pulled within the data centre; 0 for no limit.");

    public static readonly SettingsKey<long> RateBetween = SettingsKeys.Bytes(
        "replication.rateBetween", "0", "0", null, "Bytes a second pulled from other data centres; 0 for no limit.");

    public static ReplicationOptions ReadReplication(SettingsReader settings) => new()
    {
        InterMode = settings.Get(ReplicationMode),
        WorkersWithin = settings.Get(WorkersWithin),
        WorkersBetween = settings.Get(WorkersBetween),
        BytesPerSecondWithin = settings.Get(RateWithin),
        BytesPerSecondBetween = settings.Get(RateBetween),
    };

    public static ClusterSecretSettings? ReadSecret(SettingsReader settings)
    {
        // One line of a systemd unit file may list several secrets.
        string? text = settings.Get(ModeSettings.Variables)!(ClusterSecretSettings.Variable) is { Length: > 0 } given
            ? string.Join('\n', given.Split((char[])[' ', ',', '\n'], StringSplitOptions.RemoveEmptyEntries))
            : null;
        string? file = settings.GetPath(SecretPath);
        if (text is not null || file is not null)
        {
            return new ClusterSecretSettings(text, file, settings.Get(SecretRequired));
        }

        if (settings.Has(SecretRequired.Name) && !settings.IsRefused(SecretPath.Name))
        {
            settings.AddFault(SecretRequired.Name, $"means nothing without {SecretPath.Name}");
        }

        return null;
    }

    public static PeerTlsFiles? ReadTls(SettingsReader settings)
    {
        return settings.Has("peerTls")
            ? new(Require(Certificate), Require(PrivateKey), Require(Authority)) { Refused = settings.GetPath(Refused) }
            : null;

        string Require(SettingsKey<string> key) =>
            settings.RequirePath(key, "peerTls needs certificate, key and authority");
    }
}
