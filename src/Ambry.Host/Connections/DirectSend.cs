using System.Reflection;
using Ambry.Configuration;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Ambry.Host.Connections;

/// <summary>
/// Decides whether the listeners of this process use <see cref="DirectWriter"/>. That class relies on behaviour of
/// Kestrel that a patch of the runtime may change; see ADR 0046. Stateless.
/// </summary>
internal static class DirectSend
{
    public const string Variable = "AMBRY_DIRECT_SEND";

    /// <summary>The versions of .NET and ASP.NET Core on which DirectWriterTests have passed, on Linux.</summary>
    private static readonly string[] Tested = ["11.0.0"];

    /// <exception cref="StartupException">The variable has an unknown value.</exception>
    public static bool IsOn =>
        Decide(Environment.GetEnvironmentVariable(Variable), OperatingSystem.IsLinux() && IsRuntimeTested);

    public static bool IsRuntimeTested => IsTested(VersionOf(typeof(object)), VersionOf(typeof(KestrelServerOptions)));

    /// <exception cref="StartupException">The setting has an unknown value.</exception>
    public static bool Decide(string? setting, bool isTested) => setting?.Trim().ToUpperInvariant() switch
    {
        null or "" or "AUTO" => isTested,
        "ON" or "TRUE" or "1" => true,
        "OFF" or "FALSE" or "0" => false,
        _ => throw new StartupException($"{Variable} must be on, off or auto."),
    };

    /// <param name="versions">Informational versions, such as 11.0.0+commit. That of a released core
    /// library has the form 11.0.0-rtm.build+commit, or 11.0.1-servicing.build+commit.</param>
    public static bool IsTested(params string?[] versions) =>
        versions.All(version => Tested.Contains(version?.Split(["+", "-rtm.", "-servicing."], 2, default)[0]));

    private static string? VersionOf(Type type) =>
        type.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;
}
