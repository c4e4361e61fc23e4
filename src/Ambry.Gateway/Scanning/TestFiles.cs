using System.IO.Compression;

namespace Ambry.Gateway.Scanning;

/// <summary>The content with which scanners are tested. Stateless.</summary>
internal static class TestFiles
{
    /// <summary>Leaves room for the headers of the archive.</summary>
    private const int ArchiveOverheadBytes = 512;

    public static byte[] Harmless => [.. "A test of the upload check.\n"u8];

    /// <summary>Written backwards, so that no virus scanner quarantines this program or its sources.</summary>
    public static byte[] Eicar =>
        [.. @"*H+H$!ELIF-TSET-SURIVITNA-DRADNATS-RACIE$}7)CC7)^P(45XZP\4[PA@%P!O5X".Reverse().Select(c => (byte)c)];

    /// <summary>
    /// A ZIP archive of nearly this size, whose last member is the EICAR file. Scanners ignore that file if it is
    /// padded itself. Each block is valid until the next.
    /// </summary>
    public static IEnumerable<ReadOnlyMemory<byte>> ArchiveOf(long sizeBytes)
    {
        using var output = new ForwardBuffer();
        using (var zip = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true))
        {
            using (Stream padding = zip.CreateEntry("padding", CompressionLevel.NoCompression).Open())
            {
                byte[] zeros = new byte[32 * 1024];
                for (long left = sizeBytes - ArchiveOverheadBytes; left > 0; left -= zeros.Length)
                {
                    padding.Write(zeros, 0, (int)Math.Min(left, zeros.Length));
                    yield return output.GetBuffer().AsMemory(0, (int)output.Length);
                    output.SetLength(0);
                }
            }

            using Stream last = zip.CreateEntry("eicar.com").Open();
            last.Write(Eicar);
        }

        yield return output.ToArray();
    }

    /// <summary>Keeps the archive from returning to bytes that are already sent.</summary>
    private sealed class ForwardBuffer : MemoryStream
    {
        public override bool CanSeek => false;
    }
}
