namespace Ambry.SystemTests.Shapes;

/// <summary>The tests that count something for the whole process, and so run beside no other.</summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
