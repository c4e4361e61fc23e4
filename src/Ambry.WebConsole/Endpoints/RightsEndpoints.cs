using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Gateway.Authorization;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Asks the policy engine on a page's behalf, so that the page offers only permitted actions.</summary>
internal static class RightsEndpoints
{
    public const int QuestionsMax = 50;

    /// <summary>Usage goes only to a caller who could add it up from a listing.</summary>
    public static async Task ListBucketsAsync(ConsoleCall call)
    {
        IReadOnlyList<VisibleBucket> buckets = await call.Backend.S3.Overview.ListAsync(
            call.Caller, call.Keys, call.Http.Request.Query["name"], call.Aborted);
        Dictionary<string, UsageLine>? usage;
        try
        {
            bool isWanted = call.Http.Request.Query.ContainsKey("usage");
            usage = (isWanted ? await call.Backend.Metadata.Quotas.ReadAsync(call.Aborted) : null)?.Buckets
                .ToDictionary(line => line.Bucket!);
        }
        catch (IOException)
        {
            // The sizes need every shard, and the list of buckets does not.
            usage = null;
        }

        await call.AnswerAsync(new
        {
            Buckets = buckets,
            Usage = usage is null ? null : buckets.Where(bucket => bucket.MayList && usage.ContainsKey(bucket.Name))
                .Select(bucket => usage[bucket.Name])
                .Select(line => new { line.Bucket, line.Used.Bytes, line.Used.Objects, line.Quota }),
        });
    }

    public static async Task DecideAsync(ConsoleCall call)
    {
        Question?[] questions = await call.ReadAsync<Question?[]>(QuestionsMax * 8 * 1024);
        if (questions.Length > QuestionsMax)
        {
            throw new ConsoleException(StatusCodes.Status400BadRequest, $"Ask at most {QuestionsMax} questions.");
        }

        var answers = new List<bool>();
        foreach (Question? question in questions)
        {
            answers.Add(question is not null && await IsAllowedAsync(call, question));
        }

        await call.AnswerAsync(answers);
    }

    /// <summary>Returns those IAM actions of the caller that decide on the main menu and its tabs.</summary>
    public static async Task<IEnumerable<string>> ListIamActionsAsync(ConsoleCall call)
    {
        string of = $"arn:aws:iam::{call.Caller.AccountNumber}:";
        string own = call.Caller.Kind == PrincipalKind.RoleSession ? $"{of}user/any" : call.Caller.Arn ?? "*";
        (string Action, string Resource)[] questions =
        [
            ("ListUsers", $"{of}user/"), ("ListGroups", $"{of}group/"), ("ListRoles", $"{of}role/"),
            ("ListPolicies", $"{of}policy/"), ("ListOpenIDConnectProviders", $"{of}oidc-provider/*"),
            ("SimulatePrincipalPolicy", $"{of}user/any"), ("SimulatePrincipalPolicy", call.Caller.Arn ?? "*"),
            ("ListAccessKeys", $"{of}user/any"), ("ListAccessKeys", own),
            ("CreateAccessKey", $"{of}user/new"), ("CreateAccessKey", own),
        ];
        HashSet<string> allowed = [];
        foreach ((string action, string resource) in questions)
        {
            if (await IsAllowedAsync(call, new Question($"iam:{action}", resource)))
            {
                allowed.Add(action);
            }
        }

        return allowed;
    }

    public static async Task CheckPolicyAsync(ConsoleCall call)
    {
        (string text, string kind, string bucket) = await call.ReadAsync<Draft>(4 * Policy.TextLengthMax);
        if (kind == "bucket" && call.Backend.Options.Gateway.IsLenient)
        {
            text = MinioBucketPolicy.Respell(text, bucket) ?? text;
        }

        if (kind == "minio")
        {
            await call.AnswerAsync(new { Error = FindMinioFault(text), IsPublic = false });
            return;
        }

        Policy? policy;
        string? error;
        _ = kind switch
        {
            "bucket" => Policy.TryParseForBucket(text, bucket, out policy, out error),
            "trust" => Policy.TryParse(text, PolicyKind.Trust, out policy, out error),
            _ => Policy.TryParse(text, PolicyKind.Identity, out policy, out error),
        };
        await call.AnswerAsync(new { Error = error, IsPublic = kind == "bucket" && policy is { IsPublic: true } });
    }

    private static string? FindMinioFault(string text)
    {
        try
        {
            _ = PolicyDocument.ParseMinio(text);
            return null;
        }
        catch (QueryException fault)
        {
            return fault.Message;
        }
    }

    private static async Task<bool> IsAllowedAsync(ConsoleCall call, Question question)
    {
        ConditionValues keys = question.Prefix is { } prefix
            ? call.Keys.With("s3:prefix", prefix).With("s3:delimiter", "/")
            : call.Keys;
        var ask = new Ask(question.Action, Resource.OfArn(question.Resource));
        if (MinioEquivalents.AllowIam(call.Caller, ask, keys, call.State))
        {
            return true;
        }

        return (!call.Caller.IsServiceAccount || question.Action.Split(':')[0] is "s3" or "undo")
            && await call.Backend.S3.Explainer.IsAllowedAsync(
                call.Caller, question.Action, question.Resource, keys, call.Aborted);
    }

    private sealed record Question(string Action, string Resource, string? Prefix = null);

    private sealed record Draft(string Text, string Kind, string Bucket = "");
}
