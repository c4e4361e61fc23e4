#pragma warning disable RS0030 // The address file is not durable, and lies outside the store.
using System.Runtime.InteropServices;
using Ambry.Configuration;

namespace Ambry.Host.Serving;

/// <summary>
/// The steps that a container's image asks for before the store opens. Each returns a warning, or null. Linux only.
/// </summary>
internal static class ContainerStart
{
    private const int Read = 4;
    private const int ReadWrite = 6;
    private const int ReadWriteSearch = 7;
    private const int PermissionDenied = 13;

    /// <summary>
    /// Changes from root to the configured user. Docker creates a missing volume for root, so the image starts as root
    /// in that user's group. A compose file's `user:` changes the user or the group, and so switches this off.
    /// </summary>
    public static string? LeaveRoot(ServerOptions options)
    {
        int id = options.RunAs;
        if (id == 0 || !OperatingSystem.IsLinux() || GetEffectiveUser() != 0 || GetEffectiveGroup() != id)
        {
            return null;
        }

        // access(2) judges by the real user, while the effective one may still create and change the folder.
        if (SetUsers(id, 0, 0) != 0)
        {
            return $"the server runs as root: it may not become user {id} ({Marshal.GetLastPInvokeErrorMessage()}).";
        }

        string? unusable = FindUnusable(options)
            ?? options.Folders.FirstOrDefault(
                folder => TakeFolder(folder, id) is not null && NeedsRoot(options, folder, ReadWriteSearch));
        int chosen = unusable is null ? id : 0;
        return SetUsers(chosen, chosen, chosen) != 0
            ? throw new InvalidOperationException($"setresuid failed: {Marshal.GetLastPInvokeErrorMessage()}")
            : unusable is null ? null
            : $"the server runs as root: user {id} cannot use {unusable}. "
                + (options.MinioDrives.Contains(unusable)
                    ? "Keep the owner of MinIO's files, or MinIO may not start again. If that is not root, give each "
                        + $"{MinioFolder.Nested} to the same owner, and run the container as that user."
                    : $"Run 'chown -R {id}:{id}' on it.");
    }

    /// <summary>Returns a folder in which this user cannot create the store; null if there is none.</summary>
    public static string? FindUnwritable(ServerOptions options) => !OperatingSystem.IsLinux() ? null : options.Folders
        .Select(folder => Directory.Exists(folder) ? folder : Path.GetDirectoryName(MinioFolder.ToFullPath(folder)))
        .FirstOrDefault(folder => Directory.Exists(folder) && Access(folder, ReadWriteSearch) is not 0
            && Marshal.GetLastPInvokeError() == PermissionDenied);

    public static string? WriteAddress(ServerOptions options)
    {
        try
        {
            if (options is { AddressFile: { } file, S3: { } s3 })
            {
                File.WriteAllText(file, s3.Listen.ClientUrl + "\n");
            }

            return null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return $"{options.NameOf(ServerSettings.AddressFile)} has no effect: {fault.Message}";
        }
    }

    /// <summary>The files that the server reads again while it runs, and the parts of an existing store.</summary>
    private static string? FindUnusable(ServerOptions options)
    {
        string?[] files =
        [
            .. new[] { options.S3?.Tls, options.AdminTls, options.Identity.Tls, options.Handle?.Tls }
                .Append(options.Website.Tls)
                .SelectMany(tls => new[] { tls?.Certificate, tls?.Key }),
            .. options.AdminTokens.Select(token => token.File),
            options.KeyRing, options.Identity.AccessFile, options.Encryption.VaultTokenFile,
            options.ClusterSecret?.File, options.PeerTls?.Key,
        ];
        return files.FirstOrDefault(file => Path.Exists(file) && Access(file, Read) != 0)
            ?? options.MinioDrives.FirstOrDefault(drive => Path.Join(drive, MinioFolder.OfMinio) is var files
                && Path.Exists(files) && NeedsRoot(options, files, ReadWriteSearch))
            ?? options.Folders.FirstOrDefault(folder => ((string[])["lock", "mapping", "disk0", "ambry.node"])
                .Select(name => Path.Combine(folder, name))
                .Any(part => Path.Exists(part) && NeedsRoot(options, part, ReadWrite)));
    }

    /// <summary>A set starts without a failed disk. As root it would write root's files to the other disks.</summary>
    private static bool NeedsRoot(ServerOptions options, string path, int mode) =>
        Access(path, mode) != 0 && (options.DiskSet is null || Marshal.GetLastPInvokeError() == PermissionDenied);

    /// <summary>Changes only the folder itself, and only if it must. Returns it if it stays unusable.</summary>
    private static string? TakeFolder(string folder, int id)
    {
        try
        {
            Directory.CreateDirectory(folder);
            return Access(folder, ReadWriteSearch) == 0
                || (ChangeOwner(folder, id, id) == 0 && Access(folder, ReadWriteSearch) == 0)
                    ? null
                    : folder;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The start reports the cause when it opens the folder.
            return folder;
        }
    }

    [DllImport("libc", EntryPoint = "geteuid")]
    private static extern int GetEffectiveUser();

    [DllImport("libc", EntryPoint = "getegid")]
    private static extern int GetEffectiveGroup();

    /// <summary>The C library applies it to all threads.</summary>
    [DllImport("libc", EntryPoint = "setresuid", SetLastError = true)]
    private static extern int SetUsers(int real, int effective, int saved);

    [DllImport("libc", EntryPoint = "access", SetLastError = true)]
    private static extern int Access([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int mode);

    [DllImport("libc", EntryPoint = "chown")]
    private static extern int ChangeOwner([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int user, int group);
}
