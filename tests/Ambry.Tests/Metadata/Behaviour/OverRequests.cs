using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Metadata.Remote;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>The cluster's client, through requests to scripted members.</summary>
public sealed class OverRequests : StoreSource
{
    private ScriptedMembers _members = null!;
    private ClusterMetadataStore _store = null!;

    public override int RandomSteps => 150;

    public override async ValueTask<IMetadataStore> OpenAsync(MetadataOptions options)
    {
        _members = new ScriptedMembers(3, options.ShardCount);
        var setup = new ClusterMetadataSetup
        {
            Seeds = _members.Names,
            Client = _members.ClientOf(null),
            Ids = new SequentialIds(1),
            Time = RunningTime.Instance,
            Logs = NullLoggerFactory.Instance,
            Options = options,
        };
        return _store = await ClusterMetadataStore.OpenAsync(setup, default);
    }

    public override async ValueTask CloseAsync()
    {
        await _store.DisposeAsync();
        await _members.DisposeAsync();
    }

    public sealed class ObjectTests() : ObjectBehaviour(new OverRequests());

    public sealed class BucketTests() : BucketBehaviour(new OverRequests());

    public sealed class ReferenceTests() : ReferenceBehaviour(new OverRequests());

    public sealed class UploadTests() : UploadBehaviour(new OverRequests());

    public sealed class VersionTests() : VersionBehaviour(new OverRequests());

    public sealed class RandomTests() : RandomBehaviour(new OverRequests());
}
