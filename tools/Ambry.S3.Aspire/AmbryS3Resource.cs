using Ambry.S3.Embedded;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>An S3 server that runs inside the app host's process. Thread safe.</summary>
public sealed class AmbryS3Resource : Resource, IResourceWithConnectionString
{
    internal AmbryS3Resource(string name)
        : base(name)
    {
    }

    /// <summary>Endpoint=…;AccessKey=…;SecretKey=…;Region=…, which resolves once the server has started.</summary>
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create(
        $"Endpoint={Endpoint};AccessKey={AccessKey};SecretKey={SecretKey};Region={Region}");

    internal TaskCompletionSource<AmbryServer> Started { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal ServerValue Endpoint => new(this, "endpoint", server => server.ServiceUrl);

    internal ServerValue AccessKey => new(this, "accessKey", server => server.AccessKey);

    internal ServerValue SecretKey => new(this, "secretKey", server => server.SecretKey);

    internal ServerValue Region => new(this, "region", server => server.Region);
}

/// <summary>A property of the server that other resources can name before the server has started.</summary>
internal sealed class ServerValue(AmbryS3Resource resource, string name, Func<AmbryServer, string> read)
    : IValueProvider, IManifestExpressionProvider
{
    public string ValueExpression => $"{{{resource.Name}.{name}}}";

    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        read(await resource.Started.Task.WaitAsync(cancellationToken));
}
