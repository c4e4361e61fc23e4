using Ambry.Host;

var (parsed, error) = CommandLine.Parse(args);
var profile = error is null ? ProcessRuntime.ProfileOf(parsed) : RuntimeProfile.Default;
if (profile != RuntimeProfile.Default)
{
    CollectorChoice.Apply(args);
}

ProcessRuntime.Apply(profile);
if (profile == RuntimeProfile.SingleProcess)
{
    CodePreload.Start();
}

return await CommandLine.InvokeAsync(parsed, error);
