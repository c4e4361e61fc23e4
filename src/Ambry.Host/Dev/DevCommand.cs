using System.CommandLine;
using Ambry.Configuration;
using Ambry.Host.Serving;

namespace Ambry.Host.Dev;

/// <summary>The verb `ambry dev`.</summary>
internal static class DevCommand
{
    public static Command Create()
    {
        var command = new Command("dev", "Run a store on one disk for this machine alone (the default verb).");
        SettingsFlags.AddTo(command, ServerMode.Dev);
        command.Add(ServerHelp.CreateHelpAll());
        command.SetAction((parsed, token) => ServerStart.RunAsync(ServerMode.Dev, parsed, CreateProcess, token));
        return command;
    }

    private static ServerProcess CreateProcess(ServerOptions options)
    {
        bool isNewStore = !DevFolder.HoldsStore(options.DataFolder);
        return new ServerProcess(options)
        {
            OnReady = (node, startup) => Console.Out.WriteAsync(Banner.Render(
                options, node.Secrets.Root!, startup, isTerminal: !Console.IsOutputRedirected, isNewStore)),
        };
    }
}
