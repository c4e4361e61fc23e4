using System.CommandLine;
using Ambry.Disks;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Testing;

namespace Ambry.Bench.DiskSets;

/// <summary>`bench server`: the server, with 8 ms for each read, write and sync of the folders named hdd….</summary>
internal static class SlowServer
{
    public static Command Create()
    {
        Command server = ServerCommand.Create(
            disk => disk.Name.Contains("/hdd", StringComparison.Ordinal) ? new SlowDisk(disk) : disk);
        server.Hidden = true;
        return server;
    }

    public static void Prepare(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Name == "server")
        {
            ProcessRuntime.Apply(ProcessRuntime.ProfileOf(parsed));
        }
    }

    /// <summary>Unlike a <see cref="Engine.SeekingDisk"/>, it blocks no thread that the fast disks need.</summary>
    private sealed class SlowDisk(IDisk disk) : DelayedDisk(disk)
    {
        private static readonly TimeSpan Seek = TimeSpan.FromMilliseconds(8);

        protected override ValueTask WaitAsync() => new(Task.Delay(Seek / 2));

        protected override ValueTask BeforeReadAsync() => new(Task.Delay(Seek));
    }
}
