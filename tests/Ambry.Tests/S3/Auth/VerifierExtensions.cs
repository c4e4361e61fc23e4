using Ambry.S3.Auth;
using Ambry.S3.Forms;
using Ambry.S3.Requests;
using Shouldly;

namespace Ambry.Tests.S3.Auth;

/// <summary>For credentials that are in memory, which nobody waits for.</summary>
internal static class VerifierExtensions
{
    public static S3Authentication Authenticate(
        this SignatureVerifier verifier, S3Request request, string? virtualHostBucket = null)
    {
        var query = S3Query.Parse(request.Target.Split('?', 2).ElementAtOrDefault(1));
        return AnswerOf(verifier.AuthenticateAsync(request, query, virtualHostBucket, CancellationToken.None));
    }

    public static S3Authentication AuthenticateForm(this SignatureVerifier verifier, PostForm form) =>
        AnswerOf(verifier.AuthenticateFormAsync(form, CancellationToken.None));

    private static S3Authentication AnswerOf(ValueTask<S3Authentication> answer)
    {
        answer.IsCompleted.ShouldBeTrue();
        return answer.AsTask().GetAwaiter().GetResult();
    }
}
