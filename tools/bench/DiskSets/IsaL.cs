using System.Runtime.InteropServices;
using Ambry.Protocol;

namespace Ambry.Bench.DiskSets;

/// <summary>ISA-L's encoder for one code and one set of pinned fragments.</summary>
internal sealed class IsaL
{
    private const string Library = "libisal.so.2";

    /// <summary>ISA-L expands each factor into two tables of 16 bytes.</summary>
    private const int TableBytes = 32;

    private readonly ErasureCode _code;
    private readonly int _length;
    private readonly byte[] _tables;
    private readonly nint[] _data;
    private readonly nint[] _parity;

    /// <param name="fragments">Pinned arrays of one length, which must outlive this object.</param>
    public IsaL(ErasureCode code, byte[][] fragments)
    {
        _code = code;
        _length = fragments[0].Length;
        byte[] matrix = new byte[code.Width * code.Data];
        GenerateCauchyMatrix(matrix, code.Width, code.Data);
        _tables = new byte[code.Data * code.Parity * TableBytes];
        InitializeTables(code.Data, code.Parity, matrix[(code.Data * code.Data)..], _tables);
        nint[] addresses = Array.ConvertAll(fragments, bytes => Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0));
        (_data, _parity) = (addresses[..code.Data], addresses[code.Data..]);
    }

    public static bool IsInstalled => NativeLibrary.TryLoad(Library, out _);

    /// <param name="isAvx2">False lets ISA-L choose its instructions.</param>
    public void Encode(bool isAvx2)
    {
        if (isAvx2)
        {
            EncodeWithAvx2(_length, _code.Data, _code.Parity, _tables, _data, _parity);
        }
        else
        {
            Encode(_length, _code.Data, _code.Parity, _tables, _data, _parity);
        }
    }

    [DllImport(Library, EntryPoint = "gf_gen_cauchy1_matrix")]
    private static extern void GenerateCauchyMatrix([Out] byte[] matrix, int rows, int columns);

    [DllImport(Library, EntryPoint = "ec_init_tables")]
    private static extern void InitializeTables(int sources, int rows, byte[] matrix, [Out] byte[] tables);

    [DllImport(Library, EntryPoint = "ec_encode_data")]
    private static extern void Encode(int length, int sources, int rows, byte[] tables, nint[] data, nint[] parity);

    [DllImport(Library, EntryPoint = "ec_encode_data_avx2")]
    private static extern void EncodeWithAvx2(
        int length, int sources, int rows, byte[] tables, nint[] data, nint[] parity);
}
