using Xunit;

[assembly: AssemblyTrait("Speed", "Slow")]
