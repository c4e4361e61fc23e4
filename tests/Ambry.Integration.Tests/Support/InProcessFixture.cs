namespace Ambry.Integration.Tests.Support;

/// <summary>A shared store inside the test's process.</summary>
public sealed class InProcessFixture() : AmbryFixture(new InProcessServer());
