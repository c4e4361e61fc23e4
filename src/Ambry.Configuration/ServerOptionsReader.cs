using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>Turns the layers into options, and checks that the keys fit the roles.</summary>
internal static class ServerOptionsReader
{
    public static ServerOptionsResult Read(SettingsReader settings)
    {
        settings.ApplyPlan();
        ServerOptions options = ServerSettings.Read(settings);

        // Roles can be checked against the other keys only when these were read.
        string[] inputs = [ServerSettings.Roles.Name, MetadataSettings.MembersKey.Name, "s3", "handle"];
        if (!inputs.Any(settings.IsRefused))
        {
            CheckRoles(settings, options);
        }

        return new ServerOptionsResult(settings.Faults.Count == 0 ? options : null, settings.Faults);
    }

    private static void CheckRoles(SettingsReader settings, ServerOptions options)
    {
        bool isGateway = options.Has(NodeRole.Gateway);
        bool isMember = options.MetadataStore.Place == MetadataPlace.Member;
        if (isGateway && options.S3 is null && options.Handle is null)
        {
            settings.AddFault(ServerSettings.Roles.Name, "gateway needs s3.listen or handle.listen");
        }

        CheckUnused(isGateway && options.S3 is null, "s3Tls", S3Settings.Listen.Name);
        CheckUnused(isGateway && options.Handle is null, "handleTls", HandleSettings.Listen.Name);
        bool isNamed =
            !settings.IsRefused(ServerSettings.NodeHost.Name) && !settings.IsRefused(ServerSettings.NodePort.Name);
        bool hasS3 = isGateway && options.S3 is not null;
        CheckMetadata(settings, options.MetadataStore, isNamed ? options.Node : null, hasS3);
        foreach (string group in (string[])["s3", "s3Tls", "handle", "handleTls"])
        {
            CheckUnused(!isGateway, group, "the role \"gateway\"");
        }

        CheckUnused(!options.Has(NodeRole.Data) && !isMember, "node", "the role \"data\"");

        void CheckUnused(bool isUnused, string group, string needed)
        {
            if (isUnused && settings.Has(group))
            {
                settings.AddFault(group, $"means nothing without {needed}");
            }
        }
    }

    private static void CheckMetadata(SettingsReader settings, MetadataSettings store, DataNodeId? self, bool hasS3)
    {
        string roles = ServerSettings.Roles.Name;
        string members = MetadataSettings.MembersKey.Name;
        switch (store.Place)
        {
            case MetadataPlace.None when hasS3:
                settings.AddFault(
                    roles, $"the S3 gateway needs the metadata store: add \"metadata\", or list {members}");
                break;
            case MetadataPlace.Local when !hasS3:
                settings.AddFault(
                    roles,
                    $"metadata without an S3 gateway in the same process answers nobody: list {members}, or [] to wait "
                    + "until this one is added");
                break;
            case MetadataPlace.Client when store.Members.Count == 0:
                settings.AddFault(members, "must name a member: only a member may wait to be added");
                break;
            case MetadataPlace.Member when store.Members.Count > 0 && self is { } id && !store.Members.Contains(id):
                settings.AddFault(
                    members, $"does not contain this node, {id}; leave the list empty for one that is added later");
                break;
            default:
                break;
        }
    }
}

/// <param name="Options">Null when there are errors.</param>
/// <param name="Faults">The errors, each with its key and its origin.</param>
internal sealed record ServerOptionsResult(ServerOptions? Options, IReadOnlyList<string> Faults)
{
    /// <exception cref="StartupException">There are errors.</exception>
    public ServerOptions Require() => Options ?? throw new StartupException(string.Join("; ", Faults));
}
