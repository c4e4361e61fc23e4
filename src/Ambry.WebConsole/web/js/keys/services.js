// Service accounts: keys with the rights of their owner, which a policy and an expiry can limit.
import { ApiError, mayMinio, minio } from "../kit/api.js";
import { check, field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { localInput } from "../kit/format.js";
import { policyText } from "../kit/policy-editor.js";
import { passwordField } from "../people/passwords.js";
import { identityEditor } from "../people/templates.js";

/** MinIO's "never". */
const NEVER = new Date(0).toJSON();

const update = (accessKey, changes) => minio("POST update-service-account", { accessKey }, changes);

function fieldsOf({ name, description, expiration, policy, impliedPolicy = true } = {}) {
    const editor = h(
        "fieldset",
        { hidden: impliedPolicy, disabled: impliedPolicy },
        identityEditor(impliedPolicy ? "" : policy, "minio"),
    );
    const onchange = ({ target }) => (editor.hidden = editor.disabled = !target.checked);
    return [
        // The server cannot empty either text.
        field("Name", "name", { value: name, required: Boolean(name), maxlength: 32, placeholder: "Optional" }),
        field("Description", "description", {
            value: description,
            required: Boolean(description),
            placeholder: "Optional",
        }),
        field("Expires", "expires", {
            type: "datetime-local",
            step: 1,
            value: expiration && localInput(expiration),
            help: "In your time zone. Leave it empty for a key that does not expire.",
        }),
        check("Limit it with a policy", "isLimited", {
            checked: !impliedPolicy,
            onchange,
            help: "The key never has more rights than its owner.",
        }),
        editor,
    ];
}

/** The server takes a policy without statements for no limit at all. */
function policyOf({ isLimited, policy }) {
    if (!isLimited) return JSON.parse(policyText());
    let document;
    try {
        document = JSON.parse(policy);
    } catch {
        throw new ApiError(400, "The policy is not valid JSON.");
    }
    if ([document?.Statement ?? []].flat().length === 0) throw new ApiError(400, "The policy has no statement.");
    return document;
}

const expiryOf = ({ expires }) => (expires ? new Date(expires).toJSON() : NEVER);

/** A kind of key for create.js. Without a user, the caller owns it. */
export const serviceKey = (who, targetUser) => ({
    label: `${who}, for one device or script`,
    fields: () => [
        h("p", "The key works with buckets and objects as its owner does. It can have a limit and an expiry."),
        fieldsOf(),
        h(
            "details.mb-3",
            h("summary.mb-2", "Choose the keys yourself"),
            field("Own access key", "accessKey", { placeholder: "Generated" }),
            passwordField("Own secret key", "secretKey", { required: false, placeholder: "Generated" }),
        ),
    ],
    async create(values) {
        const { name, description, accessKey, secretKey } = values;
        const limits = { policy: policyOf(values), expiration: expiryOf(values) };
        const body = { targetUser, name, description, accessKey, secretKey, ...limits };
        return (await minio("PUT add-service-account", {}, body)).credentials;
    },
});

export async function askToEditServiceAccount(accessKey) {
    const present = await minio("GET info-service-account", { accessKey });
    const secret = passwordField("New secret key", "secretKey", { required: false, placeholder: "Unchanged" });
    const submit = (values) =>
        update(accessKey, {
            newName: values.name,
            newDescription: values.description,
            newSecretKey: values.secretKey,
            newPolicy: policyOf(values),
            newExpiration: expiryOf(values),
        });
    change(["Edit ", userText(accessKey)], [fieldsOf(present), secret], { submit });
}

/** Returns the shape of sources.js. */
function toKey({ accessKey, parentUser, accountStatus, name, description, expiration, impliedPolicy }, may) {
    const expiresAt = Date.parse(expiration) > 0 ? expiration : null;
    const refusal = expiresAt && Date.parse(expiresAt) < Date.now() ? "expired" : "disabled";
    return {
        accessKey,
        expiresAt,
        iamUser: parentUser,
        isServiceAccount: true,
        isLimited: !impliedPolicy,
        isUseHidden: true,
        state: accountStatus === "on" ? "enabled" : refusal,
        name,
        note: description,
        edit: may("UpdateServiceAccount") && (() => askToEditServiceAccount(accessKey)),
        enable: may("UpdateServiceAccount") && ((isOn) => update(accessKey, { newStatus: isOn ? "on" : "off" })),
        remove: may("RemoveServiceAccount") && (() => minio("DELETE delete-service-account", { accessKey })),
    };
}

/** Without a user, those of the caller. */
export const listServiceAccounts = async (user) =>
    (await minio("GET list-service-accounts", { user })).accounts.map((one) =>
        toKey(one, (action) => mayMinio(action, !user)),
    );

/** Those of all people of the root account. */
export const listAllServiceAccounts = async () =>
    Object.values(await minio("GET list-access-keys-bulk", { all: true, listType: "svcacc-only" }))
        .flatMap((owner) => owner.serviceAccounts ?? [])
        .map((one) => toKey(one, mayMinio));
