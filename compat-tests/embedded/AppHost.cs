// Compiled by `aspire` against the packed packages. Exits with 0 when a client has used the server and nothing is left.
using Microsoft.Extensions.DependencyInjection;

var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
var storage = builder.AddAmbryS3("storage", options => options.Buckets.Add("media"));
builder.AddAmbryS3("misnamed", options => options.Buckets.Add("Not_Valid"));
const string Script = """
    set -e
    echo hello | aws s3 cp --endpoint-url "$AWS_ENDPOINT_URL_S3" - s3://media/key
    test "$(aws s3 cp --endpoint-url "$AWS_ENDPOINT_URL_S3" s3://media/key -)" = hello
    test "${ConnectionStrings__storage%%;*}" = "Endpoint=$AWS_ENDPOINT_URL_S3"
    """;
builder.AddExecutable("client", "bash", ".", "-c", Script)
    .WithReference(storage)
    .WithAwsEnvironment(storage)
    .WaitFor(storage);

using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
string folder;
int? exitCode;
await using (var app = builder.Build())
{
    await app.StartAsync(limit.Token);
    await app.ResourceNotifications.WaitForResourceAsync("misnamed", KnownResourceStates.FailedToStart, limit.Token);
    var ended = await app.ResourceNotifications.WaitForResourceAsync(
        "client", update => update.Snapshot.ExitCode is not null, limit.Token);
    exitCode = ended.Snapshot.ExitCode;
    folder = app.Services.GetRequiredKeyedService<Ambry.S3.Embedded.AmbryServer>("storage").DataFolder;
    await app.StopAsync(limit.Token);
}

Console.WriteLine($"the client ended with {exitCode}; folder left: {Directory.Exists(folder)}");
return exitCode == 0 && !Directory.Exists(folder) ? 0 : 1;
