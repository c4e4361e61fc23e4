namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Arrays by number, from 1. One thread adds at a time. Any thread may use a number that it got from a volatile read.
/// </summary>
internal sealed class ArrayTable
{
    private byte[][] _arrays = new byte[8][];
    private int _last;

    public byte[] this[int number] => Volatile.Read(ref _arrays)[number];

    /// <summary>Returns the array's number.</summary>
    public int Add(byte[] array)
    {
        byte[][] arrays = _arrays;
        if (_last + 1 == arrays.Length)
        {
            Array.Resize(ref arrays, 2 * arrays.Length);
        }

        arrays[++_last] = array;
        Volatile.Write(ref _arrays, arrays);
        return _last;
    }
}
