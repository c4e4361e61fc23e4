using Ambry.Bench.Engine;
using Ambry.Bench.S3;
using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Bench.DiskSets;

/// <summary>Computes the parity of one chunk on one core, in turn with ISA-L and with the same instructions.</summary>
internal sealed class KernelCase : IS3Case
{
    private static readonly ErasureCode[] Codes = [new(2, 2), new(4, 2), new(8, 2)];

    public string Name => "kernel";

    public Task RunAsync(S3Context context, CancellationToken token)
    {
        context.Report.Note($"The kernel is {ReedSolomon.Kernel}.");
        if (!IsaL.IsInstalled)
        {
            context.Report.Note("ISA-L is left out: Debian has it as the package libisal2.");
        }

        foreach (ErasureCode code in Codes)
        {
            token.ThrowIfCancellationRequested();
            Measure(context, code);
        }

        return Task.CompletedTask;
    }

    private void Measure(S3Context context, ErasureCode code)
    {
        byte[][] fragments = new byte[code.Width][];
        for (int number = 0; number < code.Width; number++)
        {
            fragments[number] = GC.AllocateArray<byte>(code.FragmentBytes(BlobLimits.MaxContentBytes), pinned: true);
            new Random(number).NextBytes(fragments[number]);
        }

        ReadOnlyMemory<byte>[] data = [.. fragments[..code.Data]];
        Memory<byte>[] parity = [.. fragments[code.Data..]];
        IsaL? other = IsaL.IsInstalled ? new IsaL(code, fragments) : null;
        List<double> rates = [];
        List<double> ratios = [];
        for (int round = 0; round < context.Rounds; round++)
        {
            rates.Add(RateOf(() => ReedSolomon.Encode(code, data, parity), context.Length / 4));
            byte[] ours = [.. fragments[^1]];
            if (other is not null)
            {
                Array.Clear(fragments[^1]);
                bool isAvx2 = ReedSolomon.Kernel == CodingKernel.Avx2;
                ratios.Add(rates[^1] / RateOf(() => other.Encode(isAvx2), context.Length / 4));
            }

            if (!ours.AsSpan().SequenceEqual(fragments[^1]))
            {
                throw new InvalidOperationException($"ISA-L computes other parity for {code}.");
            }
        }

        context.Report.Add(Name, $"encode {code}", "GB/s", rates);
        context.Report.Add(Name, $"encode {code} / ISA-L", "×", ratios, Target.Above(0.8));
    }

    private static double RateOf(Action encode, TimeSpan length)
    {
        encode();
        long begun = TimeProvider.System.GetTimestamp();
        long bytes = 0;
        for (; TimeProvider.System.GetElapsedTime(begun) < length; bytes += BlobLimits.MaxContentBytes)
        {
            encode();
        }

        return bytes / TimeProvider.System.GetElapsedTime(begun).TotalNanoseconds;
    }
}
