using Ambry.Network;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>Nodes that prove a secret to each other, that have another one, and that know of none.</summary>
public sealed class ProofTests
{
    private static readonly ClusterSecret Ours = Secret("ours");
    private static readonly ClusterSecret Next = Secret("next");
    private static readonly ClusterSecret Theirs = Secret("theirs");

    [Fact]
    public async Task Nodes_with_the_secret_exchange_blobs_and_open_streams()
    {
        await using var blobs = Kit(Required(Ours));
        (await PutAsync(blobs, Required(Ours))).ShouldBe(PeerError.None);
        blobs.Listener.UnprovenPeers.ShouldBeEmpty();

        await using var metadataStore = new MetadataKit(options => options with { Secrets = Required(Ours) });
        TcpPeerClient client = metadataStore.Client(options => options with { Secrets = Required(Ours) });
        await using Stream stream = await client.OpenStreamAsync(metadataStore.Node, 3, default).InTimeAsync();
        await stream.WriteAsync(new byte[] { 7 });
        byte[] echo = new byte[1];
        await stream.ReadExactlyAsync(echo).AsTask().InTimeAsync();
        echo.ShouldBe([7]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Where_the_secret_is_required_nobody_else_is_answered(bool hasOther)
    {
        await using var kit = Kit(Required(Ours));

        (await PutAsync(kit, hasOther ? Offered(Theirs) : null)).ShouldBe(PeerError.Unreachable);

        kit.Service.Requests.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Who_requires_the_secret_asks_nobody_that_does_not_have_it(bool hasOther)
    {
        await using var kit = Kit(hasOther ? Offered(Theirs) : null);

        (await PutAsync(kit, Required(Ours))).ShouldBe(PeerError.Unreachable);

        kit.Service.Requests.ShouldBeEmpty();
    }

    /// <summary>Every step of an upgrade, each with each: no one's secret, offered, required.</summary>
    [Fact]
    public async Task No_two_neighbouring_steps_of_an_upgrade_refuse_each_other()
    {
        PeerSecrets?[][] steps = [[null, Offered(Ours)], [Offered(Ours), Required(Ours)]];
        foreach (PeerSecrets?[] mixed in steps)
        {
            foreach (PeerSecrets? listener in mixed)
            {
                foreach (PeerSecrets? dialler in mixed)
                {
                    await using var kit = new MetadataKit(options => options with { Secrets = listener });
                    TcpPeerClient client = kit.Client(options => options with { Secrets = dialler });
                    (await client.CallMetadataAsync(kit.Node, new byte[3], default).InTimeAsync())
                        .Error.ShouldBe(PeerError.None);
                    await using Stream stream = await client.OpenStreamAsync(kit.Node, 1, default).InTimeAsync();
                    bool proves = listener is not null && dialler is not null;
                    kit.Listener.UnprovenPeers.Count.ShouldBe(proves ? 0 : 1);
                }
            }
        }
    }

    [Fact]
    public async Task A_secret_that_is_only_offered_keeps_nobody_out_who_has_another()
    {
        await using var kit = Kit(Offered(Theirs));

        (await PutAsync(kit, Offered(Ours))).ShouldBe(PeerError.None);
    }

    /// <summary>The next one is known everywhere, then proves everywhere, then the old one goes.</summary>
    [Fact]
    public async Task A_secret_is_exchanged_without_a_gap()
    {
        ClusterSecret[][] steps = [[Ours], [Ours, Next], [Next, Ours], [Next]];
        for (int i = 1; i < steps.Length; i++)
        {
            await using var kit = Kit(new PeerSecrets(steps[i - 1], isRequired: true));
            (await PutAsync(kit, new PeerSecrets(steps[i], isRequired: true))).ShouldBe(PeerError.None);
            await using var other = Kit(new PeerSecrets(steps[i], isRequired: true));
            (await PutAsync(other, new PeerSecrets(steps[i - 1], isRequired: true))).ShouldBe(PeerError.None);
        }
    }

    [Fact]
    public async Task Replaced_secrets_count_for_the_next_connection()
    {
        PeerSecrets secrets = Required(Ours);
        await using var kit = Kit(secrets);
        (await PutAsync(kit, Required(Next))).ShouldBe(PeerError.Unreachable);

        secrets.Replace([Next]);

        (await PutAsync(kit, Required(Next))).ShouldBe(PeerError.None);
        (await PutAsync(kit, Required(Ours))).ShouldBe(PeerError.Unreachable);
    }

    [Fact]
    public async Task A_node_that_was_not_meant_refuses()
    {
        await using var kit = new NetworkKit(options => options with
        {
            Secrets = Required(Ours),
            Node = new DataNodeId("other.example", 6001),
        });

        (await PutAsync(kit, Required(Ours))).ShouldBe(PeerError.Unreachable);
    }

    [Fact]
    public async Task A_proof_is_good_for_one_connection()
    {
        await using var kit = Kit(Required(Ours));
        var hello = new Hello(ProofCodec.NewNonce(), kit.Node);
        byte[] helloFrame = RawPeer.Sealed(ProofCodec.EncodeHello(hello), 1);
        using RawPeer first = await kit.ConnectAsync();
        await first.SendAsync(helloFrame);
        byte[] proof = new byte[ClusterSecret.ProofLength];
        Ours.Prove(ProofCodec.Transcript(true, hello, (await first.ReceiveAsync())!.Value.Body), proof);
        byte[] proofFrame = RawPeer.Sealed(ProofCodec.Encode(MessageType.Proof, proof), 2);
        await first.SendAsync(proofFrame);
        (await first.ReceiveAsync())!.Value.Header.Type.ShouldBe((byte)MessageType.ProofAnswer);

        using RawPeer second = await kit.ConnectAsync();
        await second.SendAsync(helloFrame);
        await second.ReceiveAsync();
        await second.SendAsync(proofFrame);

        (await second.ReceiveAsync())!.Value.Header.Type.ShouldBe((byte)MessageType.Outcome);
        (await second.IsClosedAsync()).ShouldBeTrue();
    }

    /// <summary>Who has no secret hands what a node says back to it, as if it were his own.</summary>
    [Fact]
    public void A_proof_that_is_sent_back_to_its_maker_is_none()
    {
        var hello = new Hello(ProofCodec.NewNonce(), new DataNodeId("a", 1));
        byte[] nonce = ProofCodec.NewNonce();
        byte[] proof = new byte[ClusterSecret.ProofLength];
        Ours.Prove(ProofCodec.Transcript(isDialler: true, hello, nonce), proof);

        Ours.IsProof(ProofCodec.Transcript(isDialler: true, hello, nonce), proof).ShouldBeTrue();
        Ours.IsProof(ProofCodec.Transcript(isDialler: false, hello, nonce), proof).ShouldBeFalse();
        Ours.IsProof(
            ProofCodec.Transcript(isDialler: true, hello with { Target = new DataNodeId("b", 1) }, nonce), proof)
            .ShouldBeFalse();
    }

    [Theory]
    [InlineData("", "holds no secret")]
    [InlineData("# only a word about it\n\n", "holds no secret")]
    [InlineData("too-short", "holds a line that is no secret: 32 visible ASCII characters or more")]
    [InlineData("gateway:AAAA", "holds a line that is no secret: 32 visible ASCII characters or more")]
    public void What_is_no_secret_is_told_without_its_text(string text, string fault)
    {
        ClusterSecret.Read(text, out string told).ShouldBeEmpty();
        told.ShouldBe(fault);
    }

    [Fact]
    public void Secrets_are_read_with_remarks_and_either_line_end()
    {
        string text = $"# the next one\r\n{ClusterSecret.NewText()}\r\n\r\n{ClusterSecret.NewText()}";

        ClusterSecret.Read(text, out string fault).Count.ShouldBe(2);
        fault.ShouldBeEmpty();
    }

    private static async Task<PeerError> PutAsync(NetworkKit kit, PeerSecrets? secrets) => await kit
        .Client(options => options with { Secrets = secrets })
        .PutAsync(kit.Node, NetworkKit.Blob(1, 10), default).InTimeAsync();

    private static NetworkKit Kit(PeerSecrets? secrets) => new(options => options with { Secrets = secrets });

    private static PeerSecrets Required(ClusterSecret secret) => new([secret], isRequired: true);

    private static PeerSecrets Offered(ClusterSecret secret) => new([secret], isRequired: false);

    private static ClusterSecret Secret(string name) =>
        ClusterSecret.Read(name.PadRight(ClusterSecret.LengthMin, '-'), out _)[0];
}
