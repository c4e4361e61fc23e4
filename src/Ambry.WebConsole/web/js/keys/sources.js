// Keys from IAM and from the admin operations, in the shape of the latter. A key has `enable(isOn)` and `remove()` as
// far as the caller may use them. An owner is { user, arn }, without `user` for the account itself.
import { admin, iam, mayAdmin, mayMinio, orNull, session } from "../kit/api.js";
import { listAll, listEntities, mayIam } from "../people/iam.js";
import { askToEditServiceAccount, listServiceAccounts } from "./services.js";

/** Undefined for a role and for a person from outside, who have none of IAM's keys. */
export const callerAsOwner = () =>
    session.login
        ? undefined
        : { Account: { arn: session.arn }, User: { user: session.name, arn: session.arn } }[session.kind];

export async function listOwners() {
    const users = (await listEntities("User").catch(orNull(403))) ?? [];
    const others = users.filter((one) => one.Arn !== session.arn).map((one) => ({ user: one.UserName, arn: one.Arn }));
    return [callerAsOwner(), ...others].filter(Boolean);
}

export async function createKey(UserName) {
    const { AccessKey } = await iam("CreateAccessKey", { UserName });
    return { accessKey: AccessKey.AccessKeyId, secretKey: AccessKey.SecretAccessKey };
}

const rightsOn = (owner) => mayIam(owner.arn, "UpdateAccessKey", "DeleteAccessKey", "GetUser", "ListUsers");

const iamControls = ({ user: UserName }, AccessKeyId, may) => ({
    enable:
        may.UpdateAccessKey &&
        ((isOn) => iam("UpdateAccessKey", { UserName, AccessKeyId, Status: isOn ? "Active" : "Inactive" })),
    remove: may.DeleteAccessKey && (() => iam("DeleteAccessKey", { UserName, AccessKeyId })),
    hasUserPage: Boolean(UserName) && may.GetUser && may.ListUsers,
});

/** Returns null if the caller may not list them. */
export async function keysOf(owner) {
    const keys = await listAll("ListAccessKeys", "AccessKeyMetadata", { UserName: owner.user }).catch(orNull(403, 404));
    if (!keys?.length) return keys;
    const may = await rightsOn(owner);
    const describe = async ({ AccessKeyId, Status, State, CreateDate }) => {
        const use = (await iam("GetAccessKeyLastUsed", { AccessKeyId }).catch(orNull(403, 404)))?.AccessKeyLastUsed;
        return {
            accessKey: AccessKeyId,
            iamUser: owner.user,
            state: State ?? (Status === "Active" ? "enabled" : "disabled"),
            createdAt: CreateDate,
            isUseHidden: !use,
            lastUsedAt: use?.LastUsedDate,
            lastUsedService: use?.ServiceName,
            ...iamControls(owner, AccessKeyId, may),
        };
    };
    return Promise.all(keys.map(describe));
}

/** The keys of all accounts, newest first. Only IAM lists those from the server's configuration. */
export async function listStoreKeys() {
    const [{ credentials }, own] = await Promise.all([
        admin("GET /credentials"),
        session.kind === "Account" ? keysOf(callerAsOwner()) : null,
    ]);
    const configured = (own ?? [])
        .filter((key) => !credentials.some((stored) => stored.accessKey === key.accessKey))
        .map((key) => ({
            ...key,
            enable: false,
            remove: false,
            createdAt: null,
            isConfigured: true,
            note: "From the server's configuration",
        }));
    return [...configured, ...credentials.sort((a, b) => Date.parse(b.createdAt) - Date.parse(a.createdAt))];
}

/** IAM does not list them. Returns null if the caller may not see them. */
export async function serviceAccountsOf(user) {
    if (!mayAdmin("GET /credentials")) return mayMinio("ListServiceAccounts") ? listServiceAccounts(user) : null;
    const { credentials } = await admin("GET /credentials");
    const own = credentials.filter((key) => key.isServiceAccount && key.user === "root" && key.iamUser === user);
    return Promise.all(own.map((key) => withControls(key, [])));
}

/** Adds the controls to a key of listStoreKeys(): the operator's, or else IAM's. */
export async function withControls(listed, owners) {
    if (listed.isConfigured) return listed;
    const key = listed.accessKey;
    const owner = listed.user === "root" && listed.iamUser && owners.find((one) => one.user === listed.iamUser);
    const byAdmin = {
        ...(mayAdmin("POST /credentials/{key}/enable") && {
            enable: (isOn) => admin(`POST /credentials/{key}/${isOn ? "enable" : "disable"}`, { key }),
        }),
        ...(mayAdmin("DELETE /credentials/{key}") && { remove: () => admin("DELETE /credentials/{key}", { key }) }),
    };
    const byIam =
        owner &&
        (session.kind === "Account"
            ? { hasUserPage: true }
            : !listed.isServiceAccount && iamControls(owner, key, await rightsOn(owner)));
    const isEditable = listed.isServiceAccount && listed.user === "root" && mayMinio("UpdateServiceAccount");
    return { ...listed, ...byIam, ...byAdmin, edit: isEditable && (() => askToEditServiceAccount(key)) };
}
