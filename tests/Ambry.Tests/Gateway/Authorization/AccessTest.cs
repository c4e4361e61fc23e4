using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Tests.Access;
using Ambry.Tests.S3.Auth;
using Shouldly;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>
/// A gateway with the account "owner", its bucket with the object "x" and its user ann, and another account with the
/// user eve. Neither account is the store's root.
/// </summary>
public abstract class AccessTest : GatewayTest
{
    protected const string Owner = "owner";
    protected const string Other = GatewayWorld.StrangerKey;
    protected const string Root = GatewayWorld.AccessKey;
    protected const string Ann = "ann";
    protected const string Eve = "eve";
    protected const string Anonymous = "";
    protected const string OwnerNumber = "999999999999";
    protected const string OtherNumber = "111122223333";
    protected const string AnnArn = $"arn:aws:iam::{OwnerNumber}:user/ann";
    protected const string EveArn = $"arn:aws:iam::{OtherNumber}:user/eve";
    protected const string Denied = "403 AccessDenied";
    protected const string PublicRead = "x-amz-acl: public-read";

    private protected DateTimeOffset? SigningTime { get; set; }

    private protected static string Show(Answer answer) =>
        $"{answer.Status} {(answer.Text.Contains("<Code>") ? answer.Values("Code")[0] : "")}".Trim();

    private protected static string Block(string name) =>
        $"<PublicAccessBlockConfiguration><{name}>true</{name}></PublicAccessBlockConfiguration>";

    private protected static string Ownership(string value) =>
        $"<OwnershipControls><Rule><ObjectOwnership>{value}</ObjectOwnership></Rule></OwnershipControls>";

    private protected static string Completion(Answer part) =>
        $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part["ETag"]}</ETag></Part>"
        + "</CompleteMultipartUpload>";

    private protected override async Task PrepareAsync()
    {
        World.Callers[Owner] = new(PrincipalKind.Account, Owner, Owner) { AccountNumber = OwnerNumber };
        Attach(Ann);
        Attach(Eve);
        await ExpectAsync("200", Owner, "PUT /bucket");
        await ExpectAsync("200", Owner, "PUT /bucket/x", "content");
    }

    private protected void Attach(string user, params string[] statements) =>
        World.Callers[user] = PolicyTexts.User(World.Callers[user == Ann ? Owner : Other], user, statements);

    private protected Task SetPolicyAsync(params string[] statements) =>
        ExpectAsync("204", Owner, "PUT /bucket?policy", PolicyTexts.Document(statements));

    private protected Task SetOwnershipAsync(string value = "ObjectWriter") =>
        ExpectAsync("200", Owner, "PUT /bucket?ownershipControls", Ownership(value));

    /// <summary>Starts a multipart upload and returns its path and query.</summary>
    private protected async Task<string> BeginAsync(string caller, string key, string headers) =>
        $"/bucket/{key}?uploadId="
        + (await ExpectAsync("200", caller, $"POST /bucket/{key}?uploads|{headers}")).Value("UploadId");

    private protected async Task<Answer> ExpectAsync(string expected, string caller, string request, string body = "")
    {
        var answer = await SendAsync(caller, request, body);
        Show(answer).ShouldBe(expected, $"{caller} {request}: {answer}");
        return answer;
    }

    /// <param name="request">"METHOD /path?query", then each header after a '|'.</param>
    private protected Task<Answer> SendAsync(string caller, string request, string body = "")
    {
        var (lines, bytes) = (request.Split('|'), Encoding.UTF8.GetBytes(body));
        var words = lines[0].Split([' ', '?', '&'], StringSplitOptions.RemoveEmptyEntries);
        List<(string, string)> headers =
        [
            .. lines.Skip(1).Select(line => Pair(line, ": ")),
            ("Content-MD5", Convert.ToBase64String(MD5.HashData(bytes))),
            .. Token(caller),
        ];
        var query = words.Skip(2).Select(word => Pair(word, "=")).ToList();
        var signed = Signer(caller).SignHeader(words[0], words[1], query, headers, RequestSigner.Sha256Hex(bytes));
        var head = Encoding.UTF8.GetString(GatewayWorld.Head(signed, bytes.Length));
        head = caller == Anonymous ? head.Replace("Authorization:", "X-Unused:") : head;
        return RawClient.SendAsync(World.Address, Encoding.UTF8.GetBytes(head), bytes);
    }

    private protected Task<Answer> PostAsync(string caller, string key, params (string, string)[] more) =>
        PostWithHeadersAsync(caller, key, "", more);

    /// <param name="headers">Each one after a bar.</param>
    private protected Task<Answer> PostWithHeadersAsync(
        string caller, string key, string headers, params (string, string)[] more)
    {
        List<(string Name, string Value)> fields = [("key", key), .. more, .. Token(caller)];
        if (caller != Anonymous)
        {
            var signer = Signer(caller);
            fields.Add(("x-amz-algorithm", "AWS4-HMAC-SHA256"));
            fields.AddRange([("x-amz-credential", $"{caller}/{signer.Scope}"), ("x-amz-date", signer.Timestamp)]);
            var conditions = string.Concat(fields.Select(field => $",['starts-with','${field.Name}','']"));
            var policy = Convert.ToBase64String(Encoding.UTF8.GetBytes(
                $"{{'expiration':'2030-01-01T00:00:00Z','conditions':[{{'bucket':'bucket'}}{conditions}]}}"
                    .Replace('\'', '"')));
            fields.AddRange([("policy", policy), ("x-amz-signature", signer.SignText(policy))]);
        }

        var form = FormBody.Join([.. fields.Select(one => FormBody.Field(one.Name, one.Value)), FormBody.File([65])]);
        return SendAsync(
            Anonymous, $"POST /bucket|Content-Type: {FormBody.ContentType}{headers}", Encoding.UTF8.GetString(form));
    }

    private protected RequestSigner Signer(string caller) =>
        new(caller, GatewayWorld.Secret, World.Options.Region, SigningTime ?? World.Time.GetUtcNow())
        {
            Host = $"{World.Address}",
        };

    private static (string, string) Pair(string text, string separator) =>
        text.Split(separator, 2) is [var name, var value] ? (name, value) : (text, "");

    private (string, string)[] Token(string caller) =>
        World.Find(caller)?.SessionToken is { } token ? [("x-amz-security-token", token)] : [];
}
