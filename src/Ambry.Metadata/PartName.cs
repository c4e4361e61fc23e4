namespace Ambry.Metadata;

/// <summary>Identifies a part among the uploads of a key.</summary>
public readonly record struct PartName(Guid UploadId, int Number);
