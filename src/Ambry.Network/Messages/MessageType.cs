namespace Ambry.Network;

/// <summary>The type of a frame's body. The values are part of the wire format and never change.</summary>
internal enum MessageType : byte
{
    None = 0,
    Put = 1,
    Get = 2,
    Delete = 3,
    UpdateTtl = 4,
    Undelete = 5,
    ReplicaMetadata = 6,
    FetchBlobs = 7,
    ClusterMap = 8,

    /// <summary>A metadata store request, carried as opaque content.</summary>
    MetadataStore = 9,

    /// <summary>The first frame of a connection that becomes an unframed stream after a success response.</summary>
    OpenStream = 10,

    /// <summary>The first frame of a connection whose dialler starts mutual authentication.</summary>
    Hello = 11,

    /// <summary>The dialler's proof, over the answer to its hello.</summary>
    Proof = 12,
    ChangedPartitions = 13,
    Report = 14,

    /// <summary>A PUT with a fragment's numbers. Earlier releases refuse it.</summary>
    PutFragment = 15,

    /// <summary>A GET with a fragment's numbers, answered like a GET.</summary>
    GetFragment = 16,

    /// <summary>A request of the replication audit, carried as opaque JSON. Earlier releases refuse it.</summary>
    Audit = 17,

    /// <summary>A fetch with a fragment's numbers, answered like a fetch. Earlier releases refuse it.</summary>
    FetchFragments = 18,

    /// <summary>A DELETE with life versions. Earlier releases refuse it.</summary>
    DeleteLife = 19,

    /// <summary>An UNDELETE with life versions. Earlier releases refuse it.</summary>
    UndeleteLife = 20,

    /// <summary>A DELETE that spares a later life version. Earlier releases refuse it.</summary>
    DeleteIf = 21,

    /// <summary>An UNDELETE that spares a later life version. Earlier releases refuse it.</summary>
    UndeleteIf = 22,

    /// <summary>An error, or a success without further data. A valid response to any request.</summary>
    Outcome = 0x80,
    GetAnswer = 0x82,
    ReplicaMetadataAnswer = 0x86,
    FetchBlobsAnswer = 0x87,
    ClusterMapAnswer = 0x88,
    MetadataAnswer = 0x89,
    HelloAnswer = 0x8B,
    ProofAnswer = 0x8C,
    ChangedPartitionsAnswer = 0x8D,
    ReportAnswer = 0x8E,
    AuditAnswer = 0x91,
    LifeAnswer = 0x93,

    /// <summary>Sent by a closing listener: the peer must send no new requests on this connection.</summary>
    GoAway = 0xC0,
}

internal static class MessageTypes
{
    /// <summary>No request has a longer body: user metadata and some fields, or ids of blobs.</summary>
    public const int MaxRequestBody = 128 * 1024;

    /// <summary>For metrics: a closed set.</summary>
    public static string NameOf(this MessageType type) => type switch
    {
        MessageType.Put => "Put",
        MessageType.Get => "Get",
        MessageType.Delete or MessageType.DeleteLife or MessageType.DeleteIf => "Delete",
        MessageType.UpdateTtl => "UpdateTtl",
        MessageType.Undelete or MessageType.UndeleteLife or MessageType.UndeleteIf => "Undelete",
        MessageType.ReplicaMetadata => "ReplicaMetadata",
        MessageType.FetchBlobs => "FetchBlobs",
        MessageType.ClusterMap => "ClusterMap",
        MessageType.MetadataStore => "Mapping",
        MessageType.OpenStream => "OpenStream",
        MessageType.Hello => "Hello",
        MessageType.Proof => "Proof",
        MessageType.ChangedPartitions => "ChangedPartitions",
        MessageType.Report => "Report",
        MessageType.PutFragment => "PutFragment",
        MessageType.GetFragment => "GetFragment",
        MessageType.Audit => "Audit",
        MessageType.FetchFragments => "FetchFragments",
        _ => "Unknown",
    };

    /// <summary>Whether content follows the frame. Its length is unknown without a valid body.</summary>
    public static bool HasContent(this MessageType request) =>
        request is MessageType.Put or MessageType.PutFragment or MessageType.MetadataStore;

    /// <summary>Whether an answer of a type may follow a request of a type.</summary>
    public static bool MayAnswer(this MessageType answer, MessageType request) => answer == MessageType.Outcome
        || answer == request switch
        {
            MessageType.GetFragment => MessageType.GetAnswer,
            MessageType.FetchFragments => MessageType.FetchBlobsAnswer,
            MessageType.UndeleteLife or MessageType.DeleteIf or MessageType.UndeleteIf => MessageType.LifeAnswer,
            _ => (MessageType)((byte)request | 0x80),
        };
}
