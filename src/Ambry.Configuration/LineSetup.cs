namespace Ambry.Configuration;

/// <summary>Turns the URLs of the command line into the options of this machine. Changes nothing on disk.</summary>
internal static class LineSetup
{
    /// <summary>Call it once the S3 listener, its certificate and the root keys are set.</summary>
    /// <exception cref="StartupException">The URLs make no cluster, or this process cannot be in it.</exception>
    public static async Task<LineOptions> ReadAsync(SettingsReader settings, string[] urls, CancellationToken token)
    {
        ListenAddress listen = settings.Get(S3Settings.Listen)!;
        var line =
            ClusterLine.Parse([.. urls.SelectMany(Ellipsis.Expand)], listen.Port, TierSettings.ListFast(settings));
        if (line.IsSecure != settings.GetPath(S3Settings.Certificate) is not null)
        {
            throw new StartupException(line.IsSecure
                ? "the URLs have https, so this machine needs a certificate; see --certs-dir."
                : "this machine has a certificate, so the URLs need https.");
        }

        if (((string[])[RootCredentials.AccessKeyVariable, RootCredentials.SecretKeyVariable])
            .Select(settings.Get(ModeSettings.Variables)!).Any(string.IsNullOrWhiteSpace))
        {
            throw new StartupException(
                "a cluster needs the same root keys on every machine: set MINIO_ROOT_USER and MINIO_ROOT_PASSWORD.");
        }

        LineMachine self = await OwnMachine.OfSystem.AwaitAsync(line, listen, TimeProvider.System, token);
        await MinioFolder.CheckAsync(self.Folders);
        return new LineOptions(line, self);
    }
}
