import { mayAdmin, mayMinio, session } from "../kit/api.js";
import { button, rowButton } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { ago, time } from "../kit/format.js";
import { actions, badge, card, muted, table } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { linkTo, mayIam, pageOf } from "../people/iam.js";
import { confirmStep, none } from "../people/parts.js";
import { askToCreateKey, fullKey } from "./create.js";
import { serviceKey } from "./services.js";
import { keysOf, serviceAccountsOf } from "./sources.js";

const isSignedInWith = (key) => key.accessKey === session.accessKey;

function ownerOf({ user: account, iamUser, hasUserPage }) {
    if (iamUser?.includes("#") && mayAdmin("GET /people"))
        return h("a.fw-semibold", { href: pageOf("User", iamUser) }, userText(iamUser));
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
        key.name && h(".fw-semibold", userText(key.name)),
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

/**
 * The owner is { user, arn, refusal }. A person from outside has no `arn`, because IAM keeps no keys of theirs.
 * `refusal` is the state of an owner whose keys are all refused.
 */
export async function keysCard(owner) {
    const [keys, services, may] = await Promise.all([
        owner.arn && keysOf(owner),
        session.isRootAccount ? serviceAccountsOf(owner.user) : [],
        owner.arn && mayIam(owner.arn, "CreateAccessKey"),
    ]);
    const kinds = [
        may?.CreateAccessKey && fullKey("This user", owner),
        session.isRootAccount &&
            !owner.refusal &&
            mayMinio("CreateServiceAccount") &&
            serviceKey("This user", owner.user),
    ];
    // MinIO's list calls such a key disabled, although its own switch would change nothing.
    const withRefusal = (key) =>
        owner.refusal && key.isUseHidden ? { ...key, state: owner.refusal, enable: false } : key;
    const gaps = [
        owner.arn && !keys && "Keys with all rights are not shown: that needs iam:ListAccessKeys.",
        !services && "Service accounts are not shown: that needs admin:ListServiceAccounts or ambry:ListAccessKeys.",
    ].filter(Boolean);
    return card(
        "Access keys",
        [
            keyTable(
                [...(keys || []), ...(services ?? []).map(withRefusal)],
                gaps.length === 0 && none("This user has no key."),
            ),
            gaps.length > 0 && h(".card-body.small", muted(gaps.join(" "))),
        ],
        {
            flush: true,
            controls: kinds.some(Boolean) && button("Create key", () => askToCreateKey(kinds), { small: true }),
        },
    );
}
