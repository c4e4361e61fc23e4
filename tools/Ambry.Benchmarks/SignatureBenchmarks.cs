using Ambry.S3.Auth;
using Ambry.S3.Requests;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks;

/// <summary>The cost of authenticating a request.</summary>
public class SignatureBenchmarks
{
    private readonly RequestSamples _samples = new();
    private readonly S3Request _byHeader;
    private readonly S3Request _byUrl;
    private readonly SignedRequest _signed;

    public SignatureBenchmarks()
    {
        _byHeader = _samples.Get();
        _byUrl = _samples.GetByUrl();
        _signed = AuthorizationHeader.Read(_byHeader, _byHeader.Headers["Authorization"]!);
    }

    [Benchmark]
    public async ValueTask<int> Header() => (await _samples.ProveAsync(_byHeader)).PayloadHash.Length;

    [Benchmark]
    public async ValueTask<int> PresignedUrl() => (await _samples.ProveAsync(_byUrl)).PayloadHash.Length;

    [Benchmark]
    public int CanonicalText()
    {
        using var text = new CanonicalRequest(_byHeader, _signed);
        return text.GetHashCode();
    }
}
