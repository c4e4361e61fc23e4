using System.CommandLine;
using Ambry.Control;
using Ambry.Control.Access;
using Ambry.Disks.Processes;
using Ambry.Testing.Network;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>Secrets that do not stand on the command line, and to whom one is shown unasked.</summary>
public sealed class GivenSecretTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("with@inside", "with@inside")]
    [InlineData("-", "typed")]
    [InlineData(null, null)]
    public void What_is_no_file_is_the_secret_itself(string? given, string? secret) =>
        GivenSecret.Read(given, new StringReader("typed\nmore\n")).ShouldBe(secret);

    [Fact]
    public void A_file_has_it_in_its_first_line()
    {
        File.WriteAllText(_file, " kept \nmore\n");
        GivenSecret.Read("@" + _file, TextReader.Null).ShouldBe("kept");

        File.WriteAllText(_file, "\n");
        Should.Throw<UsageException>(() => GivenSecret.Read("@" + _file, TextReader.Null));
        Should.Throw<UsageException>(() => GivenSecret.Read("-", TextReader.Null));
    }

    [Fact]
    public void Every_option_that_takes_a_file_refuses_a_missing_one_before_its_verb_runs()
    {
        RootCommand root = ControlLine.CreateRoot(new(TextWriter.Null, TextWriter.Null, false, TimeProvider.System));
        var uses = VerbsOf(root, []).SelectMany(verb => verb.Command.Options
            .Where(option => option.Description?.Contains("@FILE", StringComparison.Ordinal) == true)
            .Select(option => (string[])[.. verb.Words, option.Name, $"@{_file}.typo"])).ToArray();

        uses.Select(words => words[^2]).Distinct().Order()
            .ShouldBe(["--key", "--secret-key", "--session-token", "--token"]);
        foreach (string[] words in uses)
        {
            // The parser stops at the error of a verb's own validator, which misses other arguments here.
            ParseResult parsed = root.Parse(words, new ParserConfiguration { ResponseFileTokenReplacer = null });
            bool validates = parsed.CommandResult.Command.Validators.Count > 0;
            parsed.Errors.ShouldContain(
                error => validates || error.Message.Contains("there is no file"), string.Join(' ', words));
        }

        static IEnumerable<(Command Command, string[] Words)> VerbsOf(Command command, string[] words) =>
            command.Subcommands.SelectMany(sub => VerbsOf(sub, [.. words, sub.Name])).Prepend((command, words));
    }

    [Theory]
    [InlineData("missing", "there is no file")]
    [InlineData("folder", "there is no file")]
    [InlineData("nameless", "there is no file")]
    [InlineData("empty", "has no secret")]
    [InlineData("locked", "cannot be read")]
    public async Task A_file_without_a_secret_is_a_usage_error(string kind, string message)
    {
        using var locked = kind == "locked" ? File.Open(_file, FileMode.Open, FileAccess.Write) : null;
        string path = kind switch
        {
            "missing" => _file + ".typo",
            "folder" => Path.GetTempPath(),
            "nameless" => "",
            _ => _file,
        };
        using var said = new StringWriter();

        int code = await ControlLine.RunAsync(
            [
                "credential", "create", "--access-key", "reports", "--secret-key", $"@{path}", "--token", "token",
                "--admin", $"127.0.0.1:{FreePorts.Next()}",
            ],
            new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System),
            default);

        code.ShouldBe(2, said.ToString());
        said.ToString().ShouldContain(message);
    }

    [Theory]
    [InlineData(1000, 9001, true)]
    [InlineData(1001, 9001, false)]
    [InlineData(1000, 9002, false)]
    [InlineData(1000, 9003, false)]
    [InlineData(1000, 9004, false)]
    public void A_token_is_only_shown_to_a_process_of_the_same_user(int user, int port, bool isShown) =>
        (user == LocalToken.OwnerOf(TcpSocket.AtPort(port,
        [
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
            "   0: 0100007F:2329 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1000        0 1 1 0 100 0",
            "   1: 0100007F:232A 00000000:0000 0A 00000000:00000000 00:00000000 00000000  1001        0 2 1 0 100 0",
            "   2: 0100007F:232B 0100007F:1111 01 00000000:00000000 00:00000000 00000000  1000        0 3 1 0 100 0",
        ]))).ShouldBe(isShown);

    [Theory]
    [InlineData("127.0.0.3", 3)]
    [InlineData("127.0.0.2", 2)]
    [InlineData("localhost", 1)]
    public void The_token_is_that_of_the_server_at_the_given_address(string host, ulong inode)
    {
        IEnumerable<string> table = "321".Select(n => $"0: 0{n}00007F:2329 00000000:0000 0A 0:0 0:0 0 1000 0 {n} 1");

        LocalToken.ListenerOf(new Uri($"http://{host}:9001"), TcpSocket.AtPort(9001, table)).Inode.ShouldBe(inode);
    }
}
