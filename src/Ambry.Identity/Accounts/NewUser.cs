namespace Ambry.Identity.Accounts;

/// <summary>A request to create a user. Immutable.</summary>
/// <param name="Id">Null to generate a random id in AWS's format.</param>
/// <param name="AccountId">Null to generate a random account id.</param>
internal sealed record NewUser(string? Id, string? AccountId, string Name, string Email)
{
    private const int TextLengthMax = 256;
    private const int AccountIdLength = 12;

    /// <summary>A one-line validation error; null when the request is valid.</summary>
    public string? Fault
    {
        get
        {
            if (Id is not null && !NewCredential.IsKey(Id, 1))
            {
                return "an id has 1 to 128 letters, digits or any of -_.+=@";
            }

            if (AccountId is not null && (AccountId.Length != AccountIdLength || !AccountId.All(char.IsAsciiDigit)))
            {
                return $"an account id has {AccountIdLength} digits";
            }

            return Name.Length > TextLengthMax || Email.Length > TextLengthMax
                ? $"a name and an e-mail address have at most {TextLengthMax} characters"
                : null;
        }
    }
}
