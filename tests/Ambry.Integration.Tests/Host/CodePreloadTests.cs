using Ambry.Host;

namespace Ambry.Integration.Tests.Host;

public sealed class CodePreloadTests
{
    /// <summary>A server ignores a fault here, and would only start more slowly.</summary>
    [Fact]
    public void Every_step_runs_without_settings_or_a_folder() => Should.NotThrow(CodePreload.Run);
}
