using Ambry.Configuration;

namespace Ambry.Host.Serving;

/// <summary>Reads the settings as the next start will, with the rights that the process has now. Thread safe.</summary>
/// <param name="warnings">Those of the present start.</param>
internal sealed class RestartCheck(
    ServerOptions present, IEnumerable<string> warnings, Func<Task<SettingsReader>> read)
{
    /// <summary>Returns why a restart would not bring the server back; null if it would.</summary>
    public async Task<string?> FindFaultAsync()
    {
        if (!Path.Exists(OwnProgram.StartedAs))
        {
            return "it needs Linux, and its program at the path that started it";
        }

        try
        {
            SettingsReader settings = await read();
            if (ServerOptionsReader.Read(settings).Options is not { } next)
            {
                return string.Join(' ', settings.Faults);
            }

            await ListenerCertificate.TryLoadAsync(next.S3?.Tls, CancellationToken.None);
            await ListenerCertificate.TryLoadAsync(next.AdminTls, CancellationToken.None);
            if (next.S3!.Listen.Port != present.S3!.Listen.Port)
            {
                HttpServers.CheckAddress(next.S3.Listen, next.NameOf(S3Settings.Listen));
            }

            // A start only warns of a file that it cannot see, and this process may have given up root since.
            return present.S3.Tls is not null && next.S3.Tls is null
                ? "its certificate is gone, so it would serve without TLS"
                : settings.Warnings.Except(warnings).FirstOrDefault(MinioVariables.IsOfMissingFile);
        }
        catch (StartupException fault)
        {
            return fault.Message;
        }
    }
}
