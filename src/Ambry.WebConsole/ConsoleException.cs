using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>Ends a request with a status and a sentence for the user.</summary>
internal sealed class ConsoleException(int status, string message) : Exception(message)
{
    public int Status { get; } = status;

    public static ConsoleException SignedOut() =>
        new(StatusCodes.Status401Unauthorized, "Your session has ended. Sign in again.");
}
