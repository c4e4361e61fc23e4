using Ambry.Gateway.Authorization;
using Ambry.Gateway.Minio;
using Ambry.S3.Auth;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Forms;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Converts a browser form to the equivalent signed PUT: the key becomes the target, the fields become headers, and the
/// policy's signer becomes the sender. Thread safe.
/// </summary>
internal sealed class FormAuthentication(SignatureVerifier verifier, RefusedProofs refusals, TimeProvider time)
{
    /// <summary>Reads and verifies the fields, and leaves the file unread.</summary>
    /// <exception cref="S3Exception">The form is malformed, or its policy does not allow it.</exception>
    public async Task AuthenticateAsync(S3Call call)
    {
        var http = call.Http.Request;
        var (form, file) = await FormReader.ReadAsync(http.ContentType, http.Body, call.Aborted);
        MinioRequests.Check(form);
        call.Target = call.Target.WithKey(form.ReadKey());
        try
        {
            call.Authentication = await verifier.AuthenticateFormAsync(form, call.Aborted);
        }
        catch (S3Exception refusal)
        {
            refusals.Add(ClaimedKey.Of(form), http.HttpContext.Connection.RemoteIpAddress, refusal);
            throw;
        }

        // A signed form always has a policy; a form without one is anonymous.
        var sizes = form["policy"] is { } policy
            ? PostPolicy.Parse(policy).Check(form, call.BucketName, time.GetUtcNow())
            : FileSizes.Any;
        call.Request = call.Request with { Headers = Headers(form, call.Request.Headers) };
        call.Upload = new FormUpload(form, file, sizes);
    }

    /// <summary>
    /// Conditions are the only unsigned headers that apply, because they only restrict the request. The exception is an
    /// ETag: the bearer of a form could test guesses about every key of its policy, with the signer's right to read.
    /// </summary>
    private static S3Headers Headers(PostForm form, S3Headers sent)
    {
        var headers = form.ToHeaders();
        foreach (var (name, value) in sent.AsSpan())
        {
            if (ChangeConditions.IsOne(name) && headers[name] != value)
            {
                if (form["policy"] is not null && name.Equals("If-Match", StringComparison.OrdinalIgnoreCase)
                    && ConditionReads.IsTag(value))
                {
                    throw new S3Exception(S3Errors.AccessDenied, "A signed form must carry If-Match as a field.");
                }

                headers.Add(name, value);
            }
        }

        return headers;
    }
}
