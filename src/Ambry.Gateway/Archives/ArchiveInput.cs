using System.IO.Compression;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Archives;

/// <summary>Reads for the parsers of archives, whose input comes from clients. Stateless.</summary>
internal static class ArchiveInput
{
    public static S3Exception Invalid(string reason) =>
        new(S3Errors.InvalidRequest, $"The archive cannot be read: {reason}.");

    public static void Require(bool isTrue, string otherwise)
    {
        if (!isTrue)
        {
            throw Invalid(otherwise);
        }
    }

    /// <summary>Fills the buffer. Returns false if the input ends before its first byte.</summary>
    public static async ValueTask<bool> TryFillAsync(this Stream input, Memory<byte> buffer, CancellationToken token)
    {
        try
        {
            int count = await input.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token);
            Require(count == 0 || count == buffer.Length, "it ends early");
            return count == buffer.Length;
        }
        catch (InvalidDataException) when (input is DeflateStream or GZipStream)
        {
            throw Invalid("its compressed data is damaged");
        }
    }

    public static async ValueTask FillAsync(this Stream input, Memory<byte> buffer, CancellationToken token) =>
        Require(await input.TryFillAsync(buffer, token), "it ends early");
}
