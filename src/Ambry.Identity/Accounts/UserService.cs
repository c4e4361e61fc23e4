using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Secrets;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>Admin operations on non-root owners. All state is in the settings and the buckets; thread safe.</summary>
internal sealed class UserService(
    ISystemSettings settings, IMetadataStore metadataStore, SecretSeal seal, TimeProvider time)
{
    /// <summary>The name that operators use for the root owner, which has no setting.</summary>
    public const string RootName = "root";

    /// <summary>The gateway stores an account's public access block under this prefix and the account's id.</summary>
    private const string BlockPrefix = "public-access-block/";

    private readonly CredentialService _credentials = new(settings, seal, time);
    private readonly AccountNumbers _numbers = new(settings);
    private readonly RemovedAccounts _removed = new(settings);

    /// <summary>
    /// Creates a user with its first access key. If only the user was stored, the error states that, and the key can be
    /// created later.
    /// </summary>
    /// <param name="wanted">Must be valid.</param>
    /// <param name="key">Must be valid; its user id is ignored.</param>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<(UserRecord? User, CredentialRecord? Key, ServiceResult Answer)> AddAsync(
        NewUser wanted, NewCredential key, CancellationToken token)
    {
        string id = wanted.Id ?? RandomNumberGenerator.GetHexString(64, lowercase: true);
        var user = new UserRecord(
            id,
            wanted.Name.Length > 0 ? wanted.Name : id,
            wanted.Email,
            wanted.AccountId ?? RandomNumberGenerator.GetString("0123456789", 12),
            time.GetUtcNow());
        if (await FindClashAsync(user, key, token) is { } clash)
        {
            return (null, null, new ServiceResult(clash));
        }

        user = user with { Generation = await _removed.NextGenerationAsync(user, token) };

        // An earlier user with this id may have created a key while it was being removed.
        string[] leftovers = wanted.Id is null ? [] : await ListLeftoverKeysAsync(user, token);
        ServiceResult kept = await DeleteKeysAsync(leftovers, token) ?? await KeepAsync(user, token);
        if (kept.Fault is not null)
        {
            return (null, null, kept);
        }

        (CredentialRecord? made, ServiceResult answer) = await _credentials.CreateAsync(
            key with { UserId = user.Id }, token);
        return made is null
            ? (user, null, answer with { Fault = $"user {user.Id} is there, but has no access key: {answer.Fault}" })
            : (user, made, answer);
    }

    /// <summary>Lists all users by id, with their access keys and buckets.</summary>
    /// <exception cref="IOException">The metadata store is temporarily unavailable.</exception>
    public async ValueTask<IReadOnlyList<UserHoldings>> ListAsync(CancellationToken token)
    {
        ILookup<string, string> buckets = (await metadataStore.ListBucketsAsync(token))
            .ToLookup(bucket => bucket.Owner, bucket => bucket.Name, StringComparer.Ordinal);
        ILookup<string?, string> keys = (await _credentials.ListAsync(token))
            .ToLookup(key => key.UserId, key => key.AccessKey, StringComparer.Ordinal);
        return [.. (await ReadAsync(token)).Select(
            user => new UserHoldings(user, [.. keys[user.Id]], [.. buckets[user.Id]]))];
    }

    /// <summary>
    /// Removes a user: its access keys first, then its buckets, IAM entities and public access block, and its record
    /// last, so that an interrupted removal can be repeated.
    /// </summary>
    /// <param name="heir">The new owner of its buckets; if null, a user with buckets is not removed.</param>
    /// <exception cref="IOException">The metadata store is temporarily unavailable.</exception>
    public async ValueTask<ServiceResult> RemoveAsync(string id, string? heir, CancellationToken token)
    {
        IReadOnlyList<UserHoldings> users = await ListAsync(token);
        if (users.FirstOrDefault(user => user.User.Id == id) is not { } leaving)
        {
            return new ServiceResult($"there is no user {id}");
        }

        if (heir is not null and not RootName && (heir == id || users.All(user => user.User.Id != heir)))
        {
            return new ServiceResult($"there is no other user {heir} to give its buckets to");
        }

        if (heir is null && leaving.Buckets.Count > 0)
        {
            return HasBuckets(id, leaving.Buckets);
        }

        if (await DeleteKeysAsync(leaving.AccessKeys, token) is { } failure)
        {
            return failure;
        }

        if (await BequeathAsync(id, heir, token) is { Fault: not null } refusal)
        {
            return refusal;
        }

        return ServiceResult.Of(await EraseAsync(leaving.User, token));
    }

    private async ValueTask<MetadataError> EraseAsync(UserRecord user, CancellationToken token)
    {
        await new AccountLog(settings, Account.Of(user)).PurgeAsync(token);
        MetadataError error = await _removed.AddAsync(user, token);
        foreach (string name in (string[])[BlockPrefix + user.Id, user.SettingName])
        {
            if (error == MetadataError.None)
            {
                error = (await settings.DeleteAsync(name, null, token)).Error;
            }
        }

        if (error == MetadataError.None)
        {
            await FreeNumbersAsync(user, token);
        }

        return error;
    }

    /// <summary>The keys are read before the user, so those of a concurrently added user are left alone.</summary>
    private async ValueTask<string[]> ListLeftoverKeysAsync(UserRecord user, CancellationToken token)
    {
        IReadOnlyList<CredentialRecord> keys = await _credentials.ListAsync(token);
        return await settings.FindAsync(user.SettingName, token) is null
            ? [.. keys.Where(key => key.UserId == user.Id).Select(key => key.AccessKey)]
            : [];
    }

    /// <summary>Returns null on success.</summary>
    private async ValueTask<ServiceResult?> DeleteKeysAsync(IEnumerable<string> accessKeys, CancellationToken token)
    {
        foreach (string accessKey in accessKeys)
        {
            MetadataError error = await _credentials.DeleteAsync(accessKey, token);
            if (error is not (MetadataError.None or MetadataError.NoSuchKey))
            {
                return ServiceResult.Of(error);
            }
        }

        return null;
    }

    /// <summary>
    /// Reserves the numbers, writes the record, then checks the reservations again: a concurrent creation may have
    /// taken them over as abandoned.
    /// </summary>
    private async ValueTask<ServiceResult> KeepAsync(UserRecord user, CancellationToken token)
    {
        foreach (string number in AccountNumbers.Of(user))
        {
            MetadataError error = await _numbers.TakeAsync(number, user.Id, token);
            if (error != MetadataError.None)
            {
                return ServiceResult.Of(error, TakenNumber(number));
            }
        }

        SettingResult kept = await settings.PutAsync(user.SettingName, user.ToJson(), 0, token);
        if (kept.Error != MetadataError.None)
        {
            return ServiceResult.Of(kept.Error, TakenId(user.Id));
        }

        foreach (string number in AccountNumbers.Of(user))
        {
            if (!await _numbers.IsOwnAsync(number, user.Id, token))
            {
                await settings.DeleteAsync(user.SettingName, kept.Version, token);
                await FreeNumbersAsync(user, token);
                return new ServiceResult(TakenNumber(number));
            }
        }

        return ServiceResult.Done;
    }

    private async ValueTask FreeNumbersAsync(UserRecord user, CancellationToken token)
    {
        foreach (string number in AccountNumbers.Of(user))
        {
            await _numbers.FreeAsync(number, user.Id, token);
        }
    }

    /// <summary>Lists the buckets again: the user could create more until its access keys were deleted.</summary>
    private async ValueTask<ServiceResult> BequeathAsync(string id, string? heir, CancellationToken token)
    {
        List<BucketRecord> buckets =
            [.. (await metadataStore.ListBucketsAsync(token)).Where(bucket => bucket.Owner == id)];
        if (heir is null)
        {
            return buckets.Count == 0 ? ServiceResult.Done : HasBuckets(id, [.. buckets.Select(bucket => bucket.Name)]);
        }

        byte[] owner = Encoding.UTF8.GetBytes(heir == RootName ? GatewayOptions.DefaultOwnerId : heir);
        foreach (BucketRecord bucket in buckets)
        {
            BucketResult given = await metadataStore.SetBucketSettingAsync(bucket, BucketSettings.Owner, owner, token);
            if (given.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
            {
                return ServiceResult.Of(given.Error);
            }
        }

        return ServiceResult.Done;
    }

    private async ValueTask<string?> FindClashAsync(UserRecord user, NewCredential key, CancellationToken token)
    {
        IReadOnlyList<UserRecord> users = await ReadAsync(token);
        if (user.Id is RootName or GatewayOptions.DefaultOwnerId || users.Any(other => other.Id == user.Id))
        {
            return TakenId(user.Id);
        }

        foreach (string number in AccountNumbers.Of(user))
        {
            if (number == GatewayOptions.DefaultAccountId
                || users.Any(other => AccountNumbers.Of(other).Contains(number)))
            {
                return TakenNumber(number);
            }
        }

        return key.AccessKey is { } accessKey
            && await settings.FindAsync(CredentialRecord.Prefix + accessKey, token) is not null
                ? $"there is an access key {accessKey} already"
                : null;
    }

    private async ValueTask<IReadOnlyList<UserRecord>> ReadAsync(CancellationToken token) =>
        [.. (await settings.ListAsync(UserRecord.Prefix, token))
            .Select(setting => UserRecord.TryParse(setting.Name, setting.Value)).OfType<UserRecord>()];

    private static string TakenNumber(string number) => $"there is an account id {number} already";

    private static string TakenId(string id) => $"there is a user {id} already";

    private static ServiceResult HasBuckets(string id, IReadOnlyList<string> buckets)
    {
        string names = string.Join(", ", buckets.Take(5)) + (buckets.Count > 5 ? ", …" : "");
        return new ServiceResult(
            $"{id} owns {buckets.Count} bucket(s) ({names}): name their new owner with --buckets-to, or delete them");
    }
}

/// <summary>A user with its access keys and buckets.</summary>
internal sealed record UserHoldings(
    UserRecord User, IReadOnlyList<string> AccessKeys, IReadOnlyList<string> Buckets);
