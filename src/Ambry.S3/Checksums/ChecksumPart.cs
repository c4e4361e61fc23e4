namespace Ambry.S3.Checksums;

/// <summary>A part's checksum and size, the inputs for combining.</summary>
public readonly record struct ChecksumPart(string Base64, long SizeBytes);
