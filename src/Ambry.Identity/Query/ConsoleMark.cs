namespace Ambry.Identity.Query;

/// <summary>The feature of a request that the console has signed in this process. No client can set it.</summary>
internal sealed class ConsoleMark;
