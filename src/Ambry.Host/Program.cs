using Ambry.Host;

var (parsed, error) = CommandLine.Parse(args);
ProcessRuntime.Apply(error is null ? ProcessRuntime.ProfileOf(parsed) : RuntimeProfile.Default);
return await CommandLine.InvokeAsync(parsed, error);
