using Ambry.Configuration;

namespace Ambry.Integration.Tests.Host;

public sealed class SettingsReportTests
{
    [Fact]
    public void Each_value_is_said_as_it_was_understood_and_no_secret_is()
    {
        var file = new SettingsReader(ServerMode.Cluster);
        SettingsFile.Read(
            file,
            """
            {
              "roles": ["data", "metadata"], "admin": "localhost:6101", "segmentSize": 67108864, "drainLimit": "90s",
              "reserveSpace": true, "metadata": {"members": ["a:1", "b:2"]}, "routes": [{"to": "a:1", "via": "c:3"}],
              "adminToken": "0123456789-secret", "handle": {"key": "secret-secret", "keys": ["another-secret"]},
              "adminTokens": [{"name": "n", "may": "read", "token": "0123456789-secret"}]
            }
            """u8.ToArray(),
            "/");

        string[] lines = [.. SettingsReport.Lines(file)];

        file.Faults.ShouldBeEmpty();
        string.Join('\n', lines).ShouldNotContain("secret-");
        string.Join('\n', lines).ShouldNotContain("-secret");
        foreach (string line in (string[])
            [
                "roles = data, metadata", "admin = localhost:6101", "segmentSize = 64MiB", "drainLimit = 90s",
                "reserveSpace = true", "metadata.members = a:1, b:2", "routes = a:1 via c:3", "adminToken = (set)",
                "adminTokens = (set)", "handle.key = (set)", "handle.keys = (set)",
                "s3.region = us-east-1 (by default)",
            ])
        {
            lines.ShouldContain(line);
        }
    }
}
