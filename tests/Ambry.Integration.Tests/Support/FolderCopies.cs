namespace Ambry.Integration.Tests.Support;

internal static class FolderCopies
{
    /// <summary>Copies a folder's content as an operator would, into a folder that may exist.</summary>
    public static async Task CopyAsync(string from, string to) =>
        (await ChildProcess.RunAsync(new("cp", ["-a", $"{from}/.", to]))).Exit.ShouldBe(0);
}
