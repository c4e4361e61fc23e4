namespace Ambry.Feed.Targets;

/// <summary>A target will never take this one event or version. The caller sets it aside and goes on.</summary>
public sealed class RejectedException(string reason, Exception? cause = null) : Exception(reason, cause);
