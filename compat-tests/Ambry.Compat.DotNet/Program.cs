using Ambry.Compat.DotNet;

// Prints one "ok" or "not ok" line a check; the runner counts them.
string endpoint = Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL") ?? "http://127.0.0.1:9000";
var checks = args is ["minio"]
    ? new MinioChecks(endpoint).All()
    : new SdkChecks(endpoint, Environment.GetEnvironmentVariable("AWS_REGION") ?? "us-east-1").All();
foreach (var (name, check) in checks)
{
    try
    {
        await check();
        Console.WriteLine($"ok {name}");
    }
    catch (Exception fault)
    {
        Console.WriteLine($"not ok {name}");
        Console.WriteLine($"    {fault.GetType().Name}: {fault.Message.ReplaceLineEndings(" ")}");
    }
}
