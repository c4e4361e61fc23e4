using System.Reflection;
using Ambry.Disks;
using Ambry.Node.DiskSets;

namespace Ambry.Integration.Tests.DiskSets;

public sealed class HomeDiskTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-home-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(typeof(IOException))]
    [InlineData(typeof(OutOfMemoryException))]
    public void A_folder_that_did_not_open_is_tried_again(Type fault)
    {
        IFileSystem files = DispatchProxy.Create<IFileSystem, FailingOnce>();
        ((FailingOnce)files).Fault = (Exception)Activator.CreateInstance(fault)!;
        using var home = new HomeDisk(files, () => _root);
        Should.Throw(() => home.CreateDirectory("jobs"), fault);

        home.CreateDirectory("jobs");

        Directory.Exists(Path.Combine(_root, "jobs")).ShouldBeTrue();
    }

    /// <summary>The real file system, except for its first call.</summary>
    public class FailingOnce : DispatchProxy
    {
        private bool _hasFailed;

        public Exception? Fault { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            Interlocked.Exchange(ref _hasFailed, true)
                ? targetMethod!.Invoke(SystemFiles.Instance, args)
                : throw Fault!;
    }
}
