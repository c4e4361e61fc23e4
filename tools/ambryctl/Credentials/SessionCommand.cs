using System.CommandLine;
using System.Web;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;

namespace Ambry.Control.Credentials;

/// <summary>`ambryctl session revoke`: ends temporary credentials before they expire.</summary>
internal static class SessionCommand
{
    private static readonly Argument<string?> Name = new("name")
    {
        Description = "An account, a person as `user people` prints it, the ARN of a role, a share link, or an access "
            + "key, also a session's.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Every session of the store, by replacing the key of session tokens.",
    };

    [TopLevelVerb("session")]
    public static Command Create(ControlStreams io)
    {
        var revoke = new Command("revoke", "End the sessions that stem from an identity or key; new ones can start.")
        {
            Name, All, AdminTarget.Admin, ClusterOptions.Token,
        };
        revoke.Validators.Add(result =>
        {
            if (result.GetValue(All) == (result.GetValue(Name) is not null))
            {
                result.AddError("Give either a name or --all.");
            }
        });
        revoke.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            if (WithoutSignature(parsed.GetValue(Name)) is { } name)
            {
                await target.ReportAsync(SessionApi.Revoke, new RevokeSessionsRequest(name), token);
                io.Result.Set("name", name);
            }
            else
            {
                await target.PrintAsync(SessionApi.RevokeAll, new NoRequest(), token);
            }

            return 0;
        });
        return new Command("session", "Temporary credentials from STS.") { revoke };
    }

    /// <summary>Replaces a link with the key of its session, so that the link reaches no log.</summary>
    /// <exception cref="UsageException">The link has no session.</exception>
    private static string? WithoutSignature(string? name)
    {
        if (!Uri.TryCreate(name, UriKind.Absolute, out Uri? url) || url is not { Host: not "", Query: not "" })
        {
            return name;
        }

        var query = HttpUtility.ParseQueryString(url.Query);
        return query["X-Amz-Security-Token"] is not null && query["X-Amz-Credential"] is { } scope
            ? scope.Split('/')[0]
            : throw new UsageException("This link has no session. Disable its access key, or change the secret.");
    }
}
