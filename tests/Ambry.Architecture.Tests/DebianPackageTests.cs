using System.Security.Cryptography;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

public sealed class DebianPackageTests
{
    /// <summary>
    /// Operators keep their root keys in that file. If a package changes it too, dpkg stops the upgrade and asks which
    /// version to keep.
    /// </summary>
    [Fact]
    public void The_file_of_the_service_is_that_of_the_first_package()
    {
        byte[] file = File.ReadAllBytes(Path.Combine(Repository.Root, "tools", "packaging", "debian", "ambry.default"));

        Convert.ToHexString(SHA256.HashData(file))
            .ShouldBe("4D20ECA9BDE5AE04797EAACD63090827E5F5D292C37844D2E58CE51B61F20C5C");
    }
}
