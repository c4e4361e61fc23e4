using System.Collections;
using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Ambry.Configuration;
using Ambry.Host.Components;
using Ambry.Host.Minio;
using Ambry.Identity.AccessFile;
using Ambry.Node.Credentials;

namespace Ambry.Host.Serving;

/// <summary>What `ambry dev` and both forms of `ambry server` share: read the layers, report, and run.</summary>
internal static class ServerStart
{
    private const int Failed = 1;

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(
        ServerMode mode, ParseResult parsed, Func<ServerOptions, ServerProcess> create, CancellationToken token)
    {
        int exitCode = await CheckOrServeAsync(mode, parsed, create, token);
        if (exitCode != 0 && parsed.GetValue(SettingsFlags.Check))
        {
            await ProcessLife.PrintErrorAsync(CheckVerdict.Refused);
        }

        return exitCode;
    }

    /// <param name="environment">All variables of the process.</param>
    /// <exception cref="StartupException">A file is unreadable, or one of MinIO's settings is invalid.</exception>
    public static async Task<SettingsReader> ReadAsync(
        ServerMode mode, ParseResult parsed, IReadOnlyDictionary<string, string> environment, CancellationToken token)
    {
        SettingsReader settings = await SettingsLayers.ReadAsync(
            mode, parsed.GetValue(SettingsFlags.Config), environment.GetValueOrDefault, token);
        settings.SetDefault(ModeSettings.TargetTypes, TargetTypes.All);
        SettingsFlags.Read(settings, parsed);
        if (mode == ServerMode.Minio)
        {
            MinioVariables variables = await MinioVariables.LoadAsync(environment, token);
            await new MinioSetup(settings, parsed, variables, environment)
            {
                ReadStoredAsync = (folders, secret) => DriveSettings.ReadAsync(folders, secret, token),
            }.ReadAsync(token);
        }

        return settings;
    }

    private static async Task<int> CheckOrServeAsync(
        ServerMode mode, ParseResult parsed, Func<ServerOptions, ServerProcess> create, CancellationToken token)
    {
        Dictionary<string, string> environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(entry => (string)entry.Key, entry => (string?)entry.Value ?? "");
        SettingsReader settings;
        try
        {
            settings = await ReadAsync(mode, parsed, environment, token);
        }
        catch (StartupException fault)
        {
            return await RefuseAsync(fault);
        }

        if (ServerOptionsReader.Read(settings).Options is not { } options)
        {
            string hint = settings is { IsUsageError: true, Faults: [[.., '.']] } ? " Try 'ambry --help'." : "";
            await PrintAsync(settings.Faults.Select(fault => fault + hint));
            return settings.IsUsageError ? CommandLine.UsageError : Failed;
        }

        options.Minio?.Stored?.Judge(settings.Warnings);
        if (parsed.GetValue(SettingsFlags.Check))
        {
            return await CheckAsync(mode, options, settings, token);
        }

        await WarnAsync(settings.Warnings);
        if (await DriveStart.CheckAsync(options, plan: null, token) is ({ } refusal, _))
        {
            return await RefuseAsync(refusal);
        }

        if (mode == ServerMode.Minio && !settings.IsGiven(ServerSettings.Admin.Name))
        {
            options = options with { Admin = await AvoidTakenPortAsync(options.Admin) };
        }

        await WarnAsync([ContainerStart.LeaveRoot(options), ContainerStart.WriteAddress(options)]);
        ServerProcess process = create(options);
        process.RestartCheck = mode == ServerMode.Minio
            ? new(options, settings.Warnings, () => ReadAsync(mode, parsed, environment, token))
            : null;
        return await process.RunAsync(token);
    }

    /// <summary>The plan, the warnings and the verdict come last, where they stay on the screen.</summary>
    private static async Task<int> CheckAsync(
        ServerMode mode, ServerOptions options, SettingsReader settings, CancellationToken token)
    {
        Console.Out.Write(mode == ServerMode.Minio ? MinioBanner.Render(options) : "");
        Console.Out.WriteLine(string.Join('\n', SettingsReport.Lines(settings)));
        (StartupException? refusal, long problems) = await DriveStart.CheckAsync(options, Console.Out, token);
        refusal ??= await CheckAccessFileAsync(options, settings.Warnings, token);
        await WarnAsync(settings.Warnings);
        if (refusal is not null)
        {
            return await RefuseAsync(refusal);
        }

        Console.Out.WriteLine(CheckVerdict.Of(options, settings.Warnings.Count, problems));
        return 0;
    }

    /// <summary>The check may run where the file or its secrets are absent, so that only gives a warning.</summary>
    private static async Task<StartupException?> CheckAccessFileAsync(
        ServerOptions options, List<string> warnings, CancellationToken token)
    {
        if (options is not { S3: not null, Identity.AccessFile: { } path })
        {
            return null;
        }

        try
        {
            AccessFileText file = await AccessFileText.ReadAsync(path, options.Variables, known: null, token);
            AccessFileReader.Read(file.Text, file.Secrets);
        }
        catch (AccessFileException fault)
        {
            return new StartupException($"{path}: {fault.Message}", fault);
        }
        catch (IOException fault)
        {
            warnings.Add($"the access file is not checked, and a start needs it: {fault.Message}");
        }

        return null;
    }

    /// <summary>MinIO's console takes any free port, so a set-up does not keep the one after S3's free.</summary>
    private static async Task<ListenAddress> AvoidTakenPortAsync(ListenAddress admin)
    {
        try
        {
            HttpServers.CheckAddress(admin, ServerSettings.Admin.Name);
            return admin;
        }
        catch (StartupException)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            ListenAddress free = admin with { Port = ((IPEndPoint)socket.LocalEndPoint!).Port };
            await PrintAsync([$"warning: {admin.Url} is taken, so the admin API is at {free.Url}."]);
            return free;
        }
    }

    private static async Task<int> RefuseAsync(StartupException fault)
    {
        await ProcessLife.PrintErrorAsync(fault.Message);
        await Console.Error.WriteAsync(fault.RefusedDrives is { } drives ? MoveCommands.For(drives) : "");
        return Failed;
    }

    private static Task WarnAsync(IEnumerable<string?> warnings) =>
        PrintAsync(warnings.OfType<string>().Select(warning => $"warning: {warning}"));

    private static async Task PrintAsync(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            await ProcessLife.PrintErrorAsync(line);
        }
    }
}
