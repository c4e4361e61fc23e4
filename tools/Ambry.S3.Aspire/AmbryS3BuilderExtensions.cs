using Ambry.S3.Embedded;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Aspire.Hosting;

/// <summary>Adds an <see cref="AmbryS3Resource"/> to an app host.</summary>
public static class AmbryS3BuilderExtensions
{
    /// <summary>Adds an S3 server that starts and stops with the app host. It is not published.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="configure">Sets the buckets, the data folder and the other options.</param>
    public static IResourceBuilder<AmbryS3Resource> AddAmbryS3(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        Action<AmbryServerOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new AmbryServerOptions();
        configure?.Invoke(options);

        // The container owns the server, and so stops it after the resources that use it.
        builder.Services.AddKeyedSingleton(
            name, (_, _) => AmbryServer.StartAsync(options).GetAwaiter().GetResult());
        return builder.AddResource(new AmbryS3Resource(name))
            .WithInitialState(new CustomResourceSnapshot
            {
                ResourceType = "Ambry.S3",
                State = KnownResourceStates.Starting,
                Properties = [],
            })
            .ExcludeFromManifest()
            .OnInitializeResource(StartAsync);
    }

    /// <summary>
    /// Sets the variables that the AWS SDKs and the aws CLI read: the S3 endpoint, the keys and the region.
    /// </summary>
    public static IResourceBuilder<T> WithAwsEnvironment<T>(
        this IResourceBuilder<T> consumer, IResourceBuilder<AmbryS3Resource> storage)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(consumer);
        ArgumentNullException.ThrowIfNull(storage);
        AmbryS3Resource s3 = storage.Resource;
        return consumer.WithReferenceRelationship(s3).WithEnvironment(context =>
        {
            if (context.ExecutionContext.IsRunMode)
            {
                context.EnvironmentVariables["AWS_ENDPOINT_URL_S3"] = s3.Endpoint;
                context.EnvironmentVariables["AWS_ACCESS_KEY_ID"] = s3.AccessKey;
                context.EnvironmentVariables["AWS_SECRET_ACCESS_KEY"] = s3.SecretKey;
                context.EnvironmentVariables["AWS_REGION"] = s3.Region;
            }
        });
    }

    private static async Task StartAsync(AmbryS3Resource resource, InitializeResourceEvent run, CancellationToken token)
    {
        try
        {
            var server = await Task.Run(() => run.Services.GetRequiredKeyedService<AmbryServer>(resource.Name), token);
            resource.Started.SetResult(server);
            await run.Eventing.PublishAsync(new ConnectionStringAvailableEvent(resource, run.Services), token);
            await run.Notifications.PublishUpdateAsync(resource, state => state with
            {
                State = KnownResourceStates.Running,
                Urls = [new UrlSnapshot("s3", server.ServiceUrl, IsInternal: false)],
            });
        }
        catch (Exception fault) when (fault is IOException or ArgumentException)
        {
            run.Logger.LogError("{Fault}", fault.Message);
            resource.Started.TrySetException(fault);
            await run.Notifications.PublishUpdateAsync(
                resource, state => state with { State = KnownResourceStates.FailedToStart });
        }
    }
}
