using System.Reflection;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed class DecoratedInterfaceTests
{
    /// <summary>A decorator that forgets a member with a default compiles, and hides the inner answer.</summary>
    [Theory]
    [InlineData("Ambry.Disks", "IDisk")]
    [InlineData("Ambry.Disks", "IDiskFile")]
    [InlineData("Ambry.Protocol", "IPeerClient")]
    [InlineData("Ambry.Router", "IBlobRouter")]
    public void No_member_has_a_default(string project, string name) =>
        Assembly.Load(project).GetType($"{project}.{name}", throwOnError: true)!.GetMethods()
            .Where(method => !method.IsAbstract)
            .ShouldBeEmpty();
}
