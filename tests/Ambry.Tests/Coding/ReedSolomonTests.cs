using System.Numerics;
using System.Security.Cryptography;
using Ambry.Coding;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Coding;

public sealed class ReedSolomonTests
{
    /// <summary>The digests are of the parity that ISA-L 2.30 computes with gf_gen_cauchy1_matrix.</summary>
    [Theory]
    [InlineData(2, 1, "d79d4eef0371ed32afa34014ab2a6260f260ae7697bcd7cd8dc6fe4a1075b20e")]
    [InlineData(2, 2, "e9f0d9c1030bad7d3d7882fb9d71eefb343ec51a23fc4faf153f1d1dc3a07420")]
    [InlineData(4, 2, "c669a07cb81fe24a86523040e3fd2e7762a6e7965aed3b79afe2c412e7db8268")]
    [InlineData(5, 3, "ed9c7f9a3a953dc5eb66098011ef35e6b7bf4fe81094412541176a44476e474e")]
    [InlineData(8, 2, "2480e2a6c0ef3d8887899d713eef916d868a2715db217084a2919ab953755247")]
    [InlineData(12, 4, "0396588e4acaed92616493d70cc065260f93709f56e3e5abc515df528d972f0a")]
    public void Every_kernel_computes_the_parity_of_isa_l(int data, int parity, string digest)
    {
        // More than a tile, and no multiple of a vector.
        const int Length = 4173;
        byte[] content = new byte[data * Length];
        uint state = 1;
        for (int i = 0; i < content.Length; i++)
        {
            state = (state * 1664525) + 1013904223;
            content[i] = (byte)(state >> 24);
        }

        foreach (CodingKernel kernel in Enum.GetValues<CodingKernel>().Where(MatrixProduct.IsSupported))
        {
            byte[] computed = Enumerable.Repeat((byte)0xEE, parity * Length).ToArray();

            ReedSolomon.Encode(
                kernel,
                new ErasureCode(data, parity),
                [.. Enumerable.Range(0, data).Select(row => new ReadOnlyMemory<byte>(content, row * Length, Length))],
                [.. Enumerable.Range(0, parity).Select(row => computed.AsMemory(row * Length, Length))]);

            Convert.ToHexStringLower(SHA256.HashData(computed)).ShouldBe(digest, kernel.ToString());
        }
    }

    [Fact]
    public void The_widest_kernel_passes_the_check_at_the_start() =>
        ReedSolomon.Kernel.ShouldBe(Enum.GetValues<CodingKernel>().Last(MatrixProduct.IsSupported));

    [Fact]
    public void Any_k_fragments_of_any_code_restore_the_others()
    {
        var random = new Random(TestSeed.Value);
        for (int data = ErasureCode.DataMin; data <= ErasureCode.DataMax; data++)
        {
            for (int parity = ErasureCode.ParityMin; parity <= ErasureCode.ParityMax; parity++)
            {
                var code = new ErasureCode(data, parity);
                EncodedBlob blob = CodingKit.Encode(code, CodingKit.Bytes(random, 37 * data));
                foreach (int lost in Enumerable.Range(0, 1 << code.Width).Where(set => int.PopCount(set) == parity))
                {
                    FragmentBytes[] left = CodingKit.Without(blob, lost);
                    random.Shuffle(left);
                    for (int rest = lost; rest != 0; rest &= rest - 1)
                    {
                        int number = BitOperations.TrailingZeroCount(rest);
                        byte[] decoded = new byte[37];
                        ReedSolomon.Decode(code, left, number, decoded);
                        if (!decoded.AsSpan().SequenceEqual(blob.ContentOf(number).Span))
                        {
                            Assert.Fail($"Seed {TestSeed.Value}: fragment {number} of {code} without {lost:B}.");
                        }
                    }
                }
            }
        }
    }

    [Fact]
    public void A_repeated_source_is_a_defect()
    {
        var twice = new FragmentBytes(2, new byte[4]);

        Should.Throw<InvariantViolationException>(
            () => ReedSolomon.Decode(new ErasureCode(2, 2), [twice, twice], 0, new byte[4]));
    }
}
