using Ambry.Disks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Log;

public sealed class ErrorNumbersTests
{
    [Theory]
    [InlineData(0x80070070, DiskFault.Full)]
    [InlineData(0x80070027, DiskFault.Full)]
    [InlineData(0x8007050F, DiskFault.Full)]
    [InlineData(0x80070013, DiskFault.ReadOnly)]
    [InlineData(0x80070017, DiskFault.Device)]
    [InlineData(0x8007045D, DiskFault.Device)]
    [InlineData(0x80070020, DiskFault.None)]
    [InlineData(28u, DiskFault.None)]
    public void Windows_reports_faults_as_HRESULTs(uint result, DiskFault expected) =>
        ErrorNumbers.Windows.Classify(unchecked((int)result)).ShouldBe(expected);

    [Theory]
    [InlineData(28, DiskFault.Full, DiskFault.Full)]
    [InlineData(69, DiskFault.Full, DiskFault.None)]
    [InlineData(122, DiskFault.None, DiskFault.Full)]
    [InlineData(30, DiskFault.ReadOnly, DiskFault.ReadOnly)]
    [InlineData(70, DiskFault.Device, DiskFault.None)]
    public void The_higher_numbers_differ_between_macOS_and_Linux(int error, DiskFault onMacOS, DiskFault onLinux) =>
        (ErrorNumbers.MacOS.Classify(error), ErrorNumbers.Linux.Classify(error)).ShouldBe((onMacOS, onLinux));

    [Fact]
    public void Each_system_has_its_own_number_for_a_held_lock()
    {
        ErrorNumbers.Linux.Held.ShouldBe([11]);
        ErrorNumbers.MacOS.Held.ShouldBe([35]);
        ErrorNumbers.Windows.Held.ShouldContain(unchecked((int)0x80070020));
    }
}
