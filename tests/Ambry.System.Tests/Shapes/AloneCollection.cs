namespace Ambry.SystemTests.Shapes;

/// <summary>The tests that count for the whole process, or need a quiet machine or all of it.</summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
