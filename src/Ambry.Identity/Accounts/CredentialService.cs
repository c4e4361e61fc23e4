using System.Security.Cryptography;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>Admin operations on access keys. All state is in the settings; thread safe.</summary>
internal sealed class CredentialService(ISystemSettings settings, SecretSeal seal, TimeProvider time)
{
    private const int ListedPoliciesLengthMax = 128 * 1024;
    private const string AccessAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private const string SecretAlphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    /// <summary>
    /// Creates a unique access key and returns it with its secret; null and the reason when it could not be stored.
    /// </summary>
    /// <param name="wanted">Must be valid.</param>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<(CredentialRecord? Record, ServiceResult Answer)> CreateAsync(
        NewCredential wanted, CancellationToken token)
    {
        if (wanted.UserId is { } user && await settings.FindAsync(UserRecord.Prefix + user, token) is null)
        {
            return (null, new ServiceResult($"there is no user {user}"));
        }

        var record = new CredentialRecord(
            wanted.AccessKey ?? "AKIA" + RandomNumberGenerator.GetString(AccessAlphabet, 16),
            wanted.SecretKey ?? RandomNumberGenerator.GetString(SecretAlphabet, 40),
            wanted.IsEnabled,
            time.GetUtcNow(),
            wanted.Note)
        {
            UserId = wanted.UserId,
            IamUserId = wanted.IamUserId,
            Service = wanted.Service,
        };
        (CredentialRecord? stored, string? fault) = await seal.CloseAsync(record, settings, token);
        if (stored is null)
        {
            return (null, new ServiceResult(fault));
        }

        SettingResult kept = await settings.PutAsync(stored.SettingName, stored.ToJson(), 0, token);
        return kept.Error == MetadataError.None
            ? (record, ServiceResult.Done)
            : (null, ServiceResult.Of(kept.Error, $"there is an access key {record.AccessKey} already"));
    }

    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<CredentialRecord?> FindAsync(string accessKey, CancellationToken token) =>
        await settings.FindAsync(CredentialRecord.Prefix + accessKey, token) is { } setting
            ? CredentialRecord.TryParse(setting.Name, setting.Value)
            : null;

    /// <summary>Once the policies reach a limit together, the further keys are abridged.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public ValueTask<IReadOnlyList<CredentialRecord>> ListAsync(CancellationToken token) => ListAsync(_ => true, token);

    /// <inheritdoc cref="ListAsync(CancellationToken)"/>
    public async ValueTask<IReadOnlyList<CredentialRecord>> ListAsync(
        Func<CredentialRecord, bool> isWanted, CancellationToken token)
    {
        List<CredentialRecord> keys = [];
        long length = 0;
        await foreach (CredentialRecord key in ScanAsync(token).Where(isWanted))
        {
            length += key.Service?.Policy?.Length ?? 0;
            keys.Add(length > ListedPoliciesLengthMax ? key.Abridge() : key);
        }

        return keys;
    }

    /// <summary>All keys with their whole policies.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public IAsyncEnumerable<CredentialRecord> ScanAsync(CancellationToken token) =>
        settings.ScanAsync(CredentialRecord.Prefix, token)
            .Select(setting => CredentialRecord.TryParse(setting.Name, setting.Value)).OfType<CredentialRecord>();

    /// <returns>NoSuchKey when there is none.</returns>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public ValueTask<MetadataError> EnableAsync(string accessKey, bool isEnabled, CancellationToken token) =>
        ChangeAsync(accessKey, record => record with { IsEnabled = isEnabled }, secretKey: null, token);

    /// <param name="change">Runs again if another change comes first. Null counts as a missing key.</param>
    /// <param name="secretKey">A valid new secret; null keeps the present one.</param>
    /// <returns>NoSuchKey when there is none.</returns>
    /// <exception cref="IOException">The settings cannot be read, or the secret cannot be sealed.</exception>
    public async ValueTask<MetadataError> ChangeAsync(
        string accessKey, Func<CredentialRecord, CredentialRecord?> change, string? secretKey, CancellationToken token)
    {
        bool isMissing = false;
        MetadataError error = await settings.UpdateAsync(CredentialRecord.Prefix + accessKey, EditAsync, token);
        return isMissing ? MetadataError.NoSuchKey : error;

        async ValueTask<byte[]?> EditAsync(Setting? setting)
        {
            if (setting is null || CredentialRecord.TryParse(setting.Name, setting.Value) is not { } record
                || change(record) is not { } changed)
            {
                isMissing = true;
                return setting?.Value.ToArray();
            }

            if (secretKey is null)
            {
                return changed.ToJson();
            }

            (CredentialRecord? stored, string? fault) =
                await seal.CloseAsync(changed with { SecretKey = secretKey, SealedSecret = null }, settings, token);
            return stored?.ToJson() ?? throw new IOException(fault);
        }
    }

    /// <returns>NoSuchKey when there is none.</returns>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<MetadataError> DeleteAsync(string accessKey, CancellationToken token)
    {
        string name = CredentialRecord.Prefix + accessKey;
        return await settings.FindAsync(name, token) is null
            ? MetadataError.NoSuchKey
            : (await settings.DeleteAsync(name, expectedVersion: null, token)).Error;
    }
}
