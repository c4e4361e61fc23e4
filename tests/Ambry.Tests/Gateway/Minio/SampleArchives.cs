using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace Ambry.Tests.Gateway.Minio;

/// <summary>Archives from .NET's writers. Each file holds its name twenty times.</summary>
internal static class SampleArchives
{
    public static byte[] ContentOf(string name) => Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(name, 20)));

    public static byte[] Zip(params string[] names)
    {
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach (string name in names)
            {
                using var file = archive.CreateEntry(name).Open();
                file.Write(ContentOf(name));
            }
        }

        return bytes.ToArray();
    }

    public static byte[] Tar(params string[] names)
    {
        using var bytes = new MemoryStream();
        using (var archive = new TarWriter(bytes))
        {
            foreach (string name in names)
            {
                archive.WriteEntry(
                    new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(ContentOf(name)) });
            }
        }

        return bytes.ToArray();
    }
}
