using System.Net;
using System.Text;
using Ambry.Node.Formation;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Formation;

public sealed class RootKeyExchangeTests
{
    private static readonly RootKeyExchange Keys = new("admin", "password");

    private readonly FakeTimeProvider _time = new();
    private readonly List<byte[]> _wire = [];
    private readonly ExchangeServer _server;
    private int _answered;
    private string _source = "caller";

    public RootKeyExchangeTests() => _server = new ExchangeServer(new RootKeyExchange("admin", "password"), _time);

    [Fact]
    public async Task The_same_keys_get_the_reply_and_nothing_travels_plain_or_twice()
    {
        (await CallAsync(Keys)).ShouldBe("question answer 1");
        (await CallAsync(Keys)).ShouldBe("question answer 2");

        _wire.ShouldAllBe(message => !Encoding.Latin1.GetString(message).Contains("question"));
        _wire.Select(Convert.ToHexString).ShouldBeUnique();
    }

    [Theory]
    [InlineData("admin", "passworD")]
    [InlineData("other", "password")]
    [InlineData("adminp", "assword")]
    public async Task Other_keys_are_refused(string access, string secret)
    {
        (await Should.ThrowAsync<IOException>(() => CallAsync(new(access, secret))))
            .Message.ShouldBe("has other root keys");
        _answered.ShouldBe(0);
    }

    [Fact]
    public async Task A_repeated_request_is_refused_also_in_a_new_exchange()
    {
        await CallAsync(Keys);
        (byte[] share, byte[] request) = (_wire[0], _wire[2]);

        (await SendAsync(request)).Status.ShouldBe(HttpStatusCode.Gone);
        byte[] id = (await SendAsync(share)).Body;
        (await SendAsync([.. id, .. request[id.Length..]])).Status.ShouldBe(HttpStatusCode.Forbidden);
        _answered.ShouldBe(1);
    }

    [Fact]
    public async Task A_caller_refuses_the_replies_of_an_earlier_exchange()
    {
        await CallAsync(Keys);
        var recorded = new Queue<byte[]>([_wire[1], _wire[3]]);

        var fault = await Should.ThrowAsync<IOException>(() => ExchangeClient.CallAsync(
            Keys, [1], _ => Task.FromResult(new ExchangeMessage(HttpStatusCode.OK, recorded.Dequeue()))));

        fault.Message.ShouldContain("did not prove");
    }

    [Theory]
    [InlineData("")]
    [InlineData("05")]
    [InlineData("0000000000000000000000000000000000000000000000000000000000000001")]
    [InlineData("ffffffff00000001000000000000000000000000ffffffffffffffffffffffff")]
    public async Task A_share_that_is_no_point_is_refused(string share) =>
        (await SendAsync(Convert.FromHexString(share))).Status.ShouldBe(HttpStatusCode.BadRequest);

    [Fact]
    public async Task An_unfinished_exchange_is_forgotten()
    {
        var fault = await Should.ThrowAsync<IOException>(() => ExchangeClient.CallAsync(Keys, [1], message =>
        {
            _time.Advance(2 * ExchangeServer.Life);
            return SendAsync(message);
        }));

        fault.Message.ShouldContain("took too long");
    }

    [Fact]
    public async Task One_address_cannot_use_up_the_rate_and_many_cannot_exceed_it()
    {
        int admitted = 0;
        for (int i = 0; i < 1000; i++)
        {
            ExchangeMessage answer = await _server.AnswerAsync($"address {i / 100}", [], ReplyAsync);
            admitted += answer.Status == HttpStatusCode.TooManyRequests ? 0 : 1;
            if (i == 99)
            {
                admitted.ShouldBe(ExchangeServer.PerAddressAndSecondMax);
            }
        }

        admitted.ShouldBe(ExchangeServer.PerSecondMax);
        _time.Advance(TimeSpan.FromSeconds(1));
        (await CallAsync(Keys)).ShouldEndWith("answer 1");
    }

    [Fact]
    public async Task After_some_wrong_guesses_an_address_learns_nothing_for_a_while_and_others_go_on()
    {
        for (int guess = 0; guess < ExchangeServer.WrongGuessesMax; guess++)
        {
            await CallAsync(Keys);
            await Should.ThrowAsync<IOException>(() => CallAsync(new("admin", $"guess {guess}")));
        }

        (await Should.ThrowAsync<IOException>(() => CallAsync(Keys))).Message.ShouldBe("has other root keys");
        _source = "another";
        await CallAsync(Keys);
        _source = "caller";
        _time.Advance(ExchangeServer.Life);
        await CallAsync(Keys);
    }

    private Task<byte[]> ReplyAsync(byte[] request) =>
        Task.FromResult<byte[]>([.. request, .. Encoding.ASCII.GetBytes($" answer {++_answered}")]);

    private async Task<string> CallAsync(RootKeyExchange keys) =>
        Encoding.ASCII.GetString(await ExchangeClient.CallAsync(keys, "question"u8.ToArray(), SendAsync));

    private async Task<ExchangeMessage> SendAsync(byte[] message)
    {
        ExchangeMessage answer = await _server.AnswerAsync(_source, message, ReplyAsync);
        _wire.AddRange([message, answer.Body]);
        return answer;
    }
}
