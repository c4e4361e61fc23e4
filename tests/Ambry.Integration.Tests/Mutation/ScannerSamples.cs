using Ambry.Gateway.Scanning;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>The answers of scanners to the content "abc". Any verdict counts as accepted.</summary>
internal static class ScannerSamples
{
    private const string Returned = "ICAP/1.0 200 OK\r\nEncapsulated: res-hdr=0, res-body=19\r\n\r\n";

    public static MutationTarget OfIcap() => Create(
        () => new IcapProtocol(new Uri("icap://scanner.test/av")),
        "ICAP/1.0 204 Unmodified\r\nISTag: \"1\"\r\n\r\n",
        "ICAP/1.0 200 OK\r\nX-Infection-Found: Type=0; Threat=Bad;\r\nX-Violations-Found: 1\r\n\t-\r\n\tBad\r\n\r\n",
        "ICAP/1.0 413 Too large\r\n\r\n",
        Returned + "HTTP/1.1 200 OK\r\nVia: a\r\n\r\n1;x\r\na\r\n2\r\nbc\r\n0\r\n\r\n",
        Returned + "HTTP/1.1 403 Forbidden\r\n\r\n2\r\nno\r\n0\r\n\r\n");

    public static MutationTarget OfClamd() => Create(
        () => new ClamdProtocol(),
        "stream: OK\0",
        "stream: Win.Test.Bad-1 FOUND\0",
        "stream: Heuristics.Limits.Exceeded.MaxFiles FOUND\0",
        "INSTREAM size limit exceeded. ERROR\0");

    private static MutationTarget Create(Func<IScanProtocol> open, params string[] answers) => new(
        fault => fault is IOException,
        [.. answers.Select(answer => new Sample("answer", answer, input => ReadAsync(open, input)))]);

    private static async Task<bool> ReadAsync(Func<IScanProtocol> open, byte[] input)
    {
        using IScanProtocol protocol = open();
        protocol.Frame("abc"u8, new byte[32]);
        protocol.Frame([], new byte[32]);
        ScanVerdict verdict = await protocol.ReadVerdictAsync(new ScanAnswer(new MemoryStream(input), default));
        Assert.False(verdict.Message.AsSpan().ContainsAnyExceptInRange(' ', '~'));
        return verdict.Outcome != ScanOutcome.Interrupted;
    }
}
