using Ambry.S3.Embedded;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers an <see cref="AmbryServer"/> with a host.</summary>
public static class AmbryServiceCollectionExtensions
{
    /// <summary>
    /// Adds one <see cref="AmbryServer"/> as a singleton that logs through the host. It starts when it is first
    /// resolved, at the latest with the host, and stops when the services are disposed.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets options. The delegates of repeated calls configure the same server.</param>
    /// <returns>The same collection.</returns>
    public static IServiceCollection AddAmbryServer(
        this IServiceCollection services, Action<AmbryServerOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<AmbryServerOptions>().Configure(configure ?? (_ => { }));
        services.TryAddSingleton(Start);
        return services.AddHostedService<EagerStart>();
    }

    /// <summary>Blocks, because the constructors of other services need the endpoint before the host starts.</summary>
    private static AmbryServer Start(IServiceProvider services)
    {
        AmbryServerOptions options = services.GetRequiredService<IOptions<AmbryServerOptions>>().Value;
        options.LoggerFactory ??= services.GetService<ILoggerFactory>();
#pragma warning disable RS0030 // A service factory cannot await, and the task does not need the caller's thread.
        return AmbryServer.StartAsync(options).GetAwaiter().GetResult();
#pragma warning restore RS0030
    }

    /// <summary>Leaves the stop to the container, so that other services can use S3 while they stop.</summary>
    private sealed class EagerStart(IServiceProvider services) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            Task.FromResult(services.GetRequiredService<AmbryServer>());

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
