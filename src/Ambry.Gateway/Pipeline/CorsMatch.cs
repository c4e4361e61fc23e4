using Ambry.S3.CrossOrigin;

namespace Ambry.Gateway.Pipeline;

/// <summary>The cached result of matching a request against CORS rules. Immutable.</summary>
/// <param name="Rules">The evaluated rules.</param>
/// <param name="Request">Null when the request is not cross-origin.</param>
/// <param name="Rule">The rule that allows the request; null when none does.</param>
internal sealed record CorsMatch(CorsConfiguration Rules, CorsRequest? Request, CorsRule? Rule);
