using System.Net;
using Ambry.Access;
using Ambry.Access.Policies;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks;

/// <summary>The cost of authorizing a request, for comparison with <see cref="SignatureBenchmarks"/>.</summary>
public class PolicyBenchmarks
{
    private readonly Principal _owner = new(PrincipalKind.Account, "owner", "owner");
    private readonly Ask _ask = new("s3:GetObject", new Resource("photos", "team-19/2026/a.jpg"u8.ToArray()));
    private readonly Facts _facts;

    public PolicyBenchmarks()
    {
        var statements = Enumerable.Range(0, 20).Select(team => $$"""
            {"Effect": "Allow", "Principal": "*", "Action": "s3:Get*",
             "Resource": "arn:aws:s3:::photos/team-{{team}}/*.jpg",
             "Condition": {"IpAddress": {"aws:SourceIp": "127.0.0.0/8"}, "Bool": {"aws:SecureTransport": true} } }
            """);
        string text = $$"""{"Version": "2012-10-17", "Statement": [{{string.Join(',', statements)}}]}""";
        _facts = new Facts(_owner.Account)
        {
            Context = ConditionValues.OfConnection(DateTimeOffset.UnixEpoch, IPAddress.Loopback, isSecure: true),
            Policy = Policy.TryParseForBucket(text, "photos", out var policy, out string? error)
                ? policy
                : throw new InvalidOperationException(error),
        };
    }

    [Benchmark]
    public int NoPolicy() => Decide(_owner, new Facts(_owner.Account));

    [Benchmark]
    public int TwentyStatements() => Decide(Principal.Anonymous, _facts);

    private int Decide(Principal who, in Facts facts) =>
        AccessRules.Decide(who, _ask, facts, AccessState.Empty).Grant!.Ask.Action.Length;
}
