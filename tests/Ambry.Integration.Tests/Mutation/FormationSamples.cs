using System.Net;
using System.Text;
using System.Text.Json;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Host.Formation;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>The messages of the key exchange, and the questions and replies below its encryption.</summary>
internal static class FormationSamples
{
    private const string Question = """{"machine":"b:9000","wantsSeed":true,"mark":"run 1"}""";

    /// <summary>The x of the base point of P-256.</summary>
    private const string Share = "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296";

    private static readonly RootKeyExchange Keys = new("admin", "password");
    private static readonly ClusterLine Line = ClusterLine.Parse(["http://a/d", "http://b/d", "http://c/d"], 9000);
    private static readonly OfferedDisk[] Disks = [new(19000, 1L << 30)];

    public static MutationTarget Create()
    {
        ClusterSeed seed = ClusterSeeds.Create([.. Line.Machines.Select(one => (one, Disks))], null, _ => 1, false);
        KnownDisk[] known = [new(new("b", 19000), 1)];
        var empty = new FormationReply("b:9000", MachineState.Empty) { Empty = new("epoch", Line.Urls, Disks) };
        var formed = new FormationReply("b:9000", MachineState.Formed)
        {
            Formed = new("cluster", 1, true) { Disks = known, Others = known },
            Seed = seed with
            {
                StoreId = Guid.AllBitsSet,
                ClusterSecret = "secret",
                Map = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(seed.Map).Replace($"{seed.StoreId}"[..8], "id")),
            },
        };
        return new(
            fault => fault is IOException or StartupException,
            [
                new("share", Convert.FromHexString(Share), BeginAsync) { Weight = 2 },
                new("question", Question, question => CallAsync(question, [])) { Weight = 2 },
                new("changes on the wire", new byte[256], mask => CallAsync(Encoding.UTF8.GetBytes(Question), mask))
                {
                    Weight = 2,
                },
                new("empty machine", Write(empty), reply => StepAsync(reply, empty)),
                new("formed machine", Write(formed), reply => StepAsync(reply, empty)),
                new("map", formed.Seed.Map, map => Task.FromResult(ClusterLayout.Parse(map).Layout is not null)),
            ]);
    }

    private static byte[] Write(FormationReply reply) =>
        JsonSerializer.SerializeToUtf8Bytes(reply, FormationJson.Default.FormationReply);

    private static FormationRoute NewRoute()
    {
        var gate = new SeedGate(Line, [], (_, _) => Task.FromResult<IPAddress[]>([]), CallBackAsync);
        return new(new(Line, Line.Machines[0]), Keys, gate, TimeProvider.System, NullLoggerFactory.Instance);
    }

    /// <summary>Prepares the call of the name in a question, and sends nothing.</summary>
    private static Task<FormationReply?> CallBackAsync(LineMachine machine, CancellationToken token)
    {
        new FormationClient(Line with { Machines = [machine] }, Keys).Dispose();
        return Task.FromResult<FormationReply?>(null);
    }

    private static async Task<bool> BeginAsync(byte[] share) =>
        (await PostAsync(NewRoute(), share)).Status == HttpStatusCode.OK;

    /// <param name="mask">Unless empty, it flips bits of the four messages in turn, and cuts them at its end.</param>
    private static async Task<bool> CallAsync(byte[] question, byte[] mask)
    {
        (FormationRoute route, int at) = (NewRoute(), 0);
        byte[] Carry(byte[] message) =>
            mask is [] ? message : [.. message.TakeWhile(_ => at < mask.Length).Select(b => (byte)(b ^ mask[at++]))];

        await ExchangeClient.CallAsync(Keys, question, async message =>
        {
            ExchangeMessage answer = await PostAsync(route, Carry(message));
            return answer with { Body = Carry(answer.Body) };
        });
        Assert.False(mask.AsSpan(0, at).ContainsAnyExcept((byte)0));
        return true;
    }

    private static async Task<ExchangeMessage> PostAsync(FormationRoute route, byte[] message)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext
        {
            Request = { Body = new MemoryStream(message), ContentLength = message.Length },
            Response = { Body = body },
            Connection = { RemoteIpAddress = IPAddress.Loopback },
        };
        await route.InvokeAsync(http);
        return new((HttpStatusCode)http.Response.StatusCode, body.ToArray());
    }

    /// <summary>Lets the first machine create or join a cluster, with this reply from the second.</summary>
    private static async Task<bool> StepAsync(byte[] json, FormationReply empty)
    {
        FormationReply reply = FormationJson.ReadReply(json);
        var formation = new MachineFormation(Line, Line.Machines[0]);
        formation.BeginEmpty([], Disks);
        FormationStep step = await formation.StepAsync(
            (machine, _, _) => Task.FromResult(machine.Host == "b" ? reply : empty with { Machine = machine.Name }),
            all => ClusterSeeds.Create(all, null, _ => 1, false),
            default);
        return step.Seed is { } seed && ClusterSeeds.ToStore(seed).Members.Count > 0
            && (reply.Formed?.Disks ?? []).Concat(reply.Formed?.Others ?? []).All(disk => disk.Node.Host.Length > 0);
    }
}
