import { mayMinio, session } from "../kit/api.js";
import { button, rowButton } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { ago, time } from "../kit/format.js";
import { actions, badge, card, muted, table } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { linkTo, mayIam } from "../people/iam.js";
import { confirmStep, none } from "../people/parts.js";
import { askForKey } from "./secret.js";
import { askForServiceAccount } from "./services.js";
import { createKey, keysOf, serviceAccountsOf } from "./sources.js";

const isSignedInWith = (key) => key.accessKey === session.accessKey;

function ownerOf({ user: account, iamUser, hasUserPage }) {
    if (!iamUser) return [userText(account ?? session.name), " ", badge("Account")];
    return hasUserPage
        ? linkTo("User", iamUser)
        : [account && account !== "root" && muted(userText(account), "/"), userText(iamUser)];
}

const stateOf = (key) => [
    badge(
        key.state[0].toUpperCase() + key.state.slice(1).replace("-", " "),
        key.state === "enabled" ? "success" : "warning",
    ),
    " ",
    isSignedInWith(key) && badge("This session", "info"),
];

const useOf = (key) =>
    key.lastUsedAt
        ? h("span", { title: time(key.lastUsedAt) }, ago(key.lastUsedAt), muted(` (${key.lastUsedService})`))
        : muted(key.isUseHidden ? "Not visible to you" : "No use recorded");

function controls(key) {
    const name = key.accessKey;
    const effect = [
        "Programs, sessions and share links that use this key stop working. ",
        key.iamUser && "The user's other keys and service accounts stay valid. ",
        isSignedInWith(key) && h("strong", "You are signed in with it, and will be signed out. "),
    ];
    const disable = () => confirmStep("Disable", name, [effect, "It can be enabled again."], () => key.enable(false));
    const remove = () => confirmStep("Delete", name, [effect, "This cannot be undone."], key.remove);
    return actions(
        key.edit && rowButton(`Edit ${name}`, "pen", key.edit),
        key.enable &&
            (key.state !== "disabled"
                ? rowButton(`Disable ${name}`, "pause", disable)
                : rowButton(`Enable ${name}`, "play", () => key.enable(true).then(reload))),
        key.remove && rowButton(`Delete ${name}`, "trash", remove),
    );
}

export function keyTable(keys, whenEmpty, { hasOwners } = {}) {
    const keyCell = (key) => [
        hasOwners && h(".d-md-none", ownerOf(key)),
        h("code.user-select-all", userText(key.accessKey)),
        key.isServiceAccount &&
            h(
                ".small",
                muted(
                    "Service account",
                    key.isLimited && " with a policy",
                    key.expiresAt && `, until ${time(key.expiresAt)}`,
                ),
            ),
        !key.isServiceAccount &&
            key.accessKey === key.iamUser &&
            h(".small", muted("Its secret is the user's password")),
        key.note && h(".small", muted(userText(key.note))),
        h(".d-md-none.small", !key.isUseHidden && h("div", key.lastUsedAt && "Used ", useOf(key)), stateOf(key)),
    ];
    const definitions = [
        hasOwners && ["Owner", ownerOf, "wide-only"],
        ["Key", keyCell, "ps-3"],
        ["State", stateOf, "wide-only"],
        keys.some((key) => !key.isUseHidden) && ["Last use", useOf, "wide-only"],
        keys.some((key) => key.createdAt) && [
            "Created",
            (key) => key.createdAt && muted(time(key.createdAt)),
            "number wide-only",
        ],
        ["", controls],
    ];
    return table("Keys", definitions, keys, whenEmpty);
}

export const askToAddKey = ({ user }) =>
    askForKey(
        "Add a key",
        h(
            "p",
            "The key has all rights of ",
            user ? userText(user) : "your account",
            ". Two keys can exist at a time, so that one can replace the other.",
        ),
        () => createKey(user),
    );

/** Only users of the root account can have service accounts. */
export async function serviceAccountsCard(user) {
    if (!session.isRootAccount) return null;
    const keys = await serviceAccountsOf(user);
    const content = keys
        ? keyTable(keys, none("This user has made none."))
        : none("This user may have some. Seeing them needs admin:ListServiceAccounts or ambry:ListAccessKeys.");
    return card("Service accounts", content, {
        flush: true,
        controls:
            mayMinio("CreateServiceAccount") &&
            button("Add service account", () => askForServiceAccount(user), { small: true }),
    });
}

export async function keysCard(owner) {
    const [keys, may] = await Promise.all([keysOf(owner), mayIam(owner.arn, "CreateAccessKey")]);
    return (
        keys &&
        card("Access keys", keyTable(keys, none("This user needs a key to sign in or to call S3.")), {
            flush: true,
            controls: may.CreateAccessKey && button("Add key", () => askToAddKey(owner), { small: true }),
        })
    );
}
