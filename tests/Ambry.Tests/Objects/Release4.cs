using System.Text;

namespace Ambry.Tests.Objects;

/// <summary>Settings as a gateway of release 0.4.0 stores them.</summary>
internal static class Release4
{
    public static byte[] Lease(DateTimeOffset end) => Encoding.UTF8.GetBytes(
        $$"""{"owner":"5f0c8f6e-3a4b-4c1d-9e2f-7a6b5c4d3e2f","end":"{{end:yyyy-MM-ddTHH:mm:ss.FFFFFFFzzz}}"}""");

    /// <summary>Within the fourth partition.</summary>
    public static string Scan => """
        {"finishedAt":"2000-01-01T00:00:00+00:00","position":{"partition":3,"host":"node0","port":6667,
        "incarnation":"00000007-0007-0007-0000-000000000000","lsn":15},"others":[],"from":3}
        """.ReplaceLineEndings("");

    /// <summary>After one slice over 600 due objects.</summary>
    public static string Lifecycle => """
        {"rules":"0b510c465b467c56571c548419b3f45fd83307a0eae448069d4492aa72c1ccd1",
        "startedAt":"2027-03-03T10:30:00.27+00:00","finishedAt":null,"finishedKey":"a2V5LTMyMQ==","scanned":250,
        "worker":"92d326b1-6fa5-2085-38ff-8cae3fb611d4","leaseEnd":"2027-03-03T10:30:38.13+00:00",
        "removed":[{"pass":"2027-03-03T10:30:00.27+00:00","rule":"rule-1","kind":"objects","count":249,"bytes":1245}],
        "firstDueAt":"2020-01-01T00:00:00+00:00"}
        """.ReplaceLineEndings("");

    /// <summary>After the first data file of a report.</summary>
    public static string Inventory(Guid file) => $$$"""
        {"digest":null,"report":null,"failure":null,"request":null,
        "unfinished":{"digest":"77bfcffc557b368657a5e16278481bff1e78a073a64f9cd8e57a8305d43530e7","request":null,
        "position":{"startedAt":"2026-11-23T12:00:00.25+00:00","key":"MTg4","version":2818048,"rows":100,
        "files":[{"id":"{{{file}}}","size":232,"md5":"d6c480b9ff10a3f5e6454d600d435ac0"}]}
        }}
        """.ReplaceLineEndings("");
}
