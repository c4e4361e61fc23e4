using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Ambry.Protocol;

namespace Ambry.Simulator.Store;

/// <summary>
/// Takes the runtime's own randomness out of this process. The seeds of its hashes decide the order in hash tables.
/// OpenSSL's generator decides keys and nonces, which change the size of what is compressed, and so the time of paced
/// work. The product needs no seam for either, and so has none that could weaken it.
/// </summary>
internal static class SeededRuntime
{
    /// <summary>The places in OpenSSL's RAND_METHOD, which has six functions.</summary>
    private const int Functions = 6, BytesAt = 1, PseudoBytesAt = 4;

    private static readonly FillBytes Callback = Fill;
    private static Random _random = new(0);

    private delegate int FillBytes(nint buffer, int count);

    private delegate int SetMethod(nint method);

    /// <summary>Call it first, before the process has hashed anything.</summary>
    /// <exception cref="PlatformNotSupportedException">The runtime does not draw from OpenSSL 3.</exception>
    public static void Install()
    {
        (SeedOfStrings(null), SeedOfHashCode(default)) = (1, 1);

        // The runtime initializes the library at its first call.
        RandomNumberGenerator.GetInt32(2);
        if (NativeLibrary.TryLoad("libcrypto.so.3", out nint library)
            && NativeLibrary.TryGetExport(library, "RAND_set_rand_method", out nint set))
        {
            nint[] functions = new nint[Functions];
            functions[BytesAt] = functions[PseudoBytesAt] = Marshal.GetFunctionPointerForDelegate(Callback);
            nint method = Marshal.AllocHGlobal(Functions * nint.Size);
            Marshal.Copy(functions, 0, method, Functions);
            Marshal.GetDelegateForFunctionPointer<SetMethod>(set)(method);
        }

        if (Draw() != Draw())
        {
            throw new PlatformNotSupportedException("The simulation of the whole store needs Linux with OpenSSL 3.");
        }

        static string Draw()
        {
            Reset(0);
            return RandomNumberGenerator.GetHexString(32);
        }
    }

    /// <summary>Call it on the thread that runs the seed, which also drops the bytes that it had drawn ahead.</summary>
    public static void Reset(int seed)
    {
        _random = new Random(~seed);
        typeof(RandomIdSource).GetField("_left", BindingFlags.NonPublic | BindingFlags.Static)!.SetValue(null, 0);
    }

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = "<DefaultSeed>k__BackingField")]
    private static extern ref ulong SeedOfStrings(
        [UnsafeAccessorType("System.Marvin, System.Private.CoreLib")] object? type);

    [UnsafeAccessor(UnsafeAccessorKind.StaticField, Name = "s_seed")]
    private static extern ref uint SeedOfHashCode(HashCode type);

    private static int Fill(nint buffer, int count)
    {
        byte[] bytes = new byte[count];
        _random.NextBytes(bytes);
        Marshal.Copy(bytes, 0, buffer, count);
        return 1;
    }
}
