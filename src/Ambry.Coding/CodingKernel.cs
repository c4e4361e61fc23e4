namespace Ambry.Coding;

/// <summary>The instructions that multiply in GF(2^8). All kernels give the same bytes.</summary>
public enum CodingKernel
{
    /// <summary>The reference: one table look-up for each byte.</summary>
    Scalar,

    /// <summary>NEON or SSSE3.</summary>
    Vector128,

    Avx2,
}
