using Ambry.S3.Forms;

namespace Ambry.Gateway.Pipeline;

/// <summary>A browser upload after its fields are read. The rest of the body is the file.</summary>
/// <param name="File">Read once, forward only; ends only at the file's closing boundary.</param>
/// <param name="Sizes">The file sizes that the policy allows.</param>
internal sealed record FormUpload(PostForm Form, Stream File, FileSizes Sizes);
