// The store's accounts, for operators.
import { countButton, editQuota } from "../buckets/quota.js";
import { askForKey } from "../keys/secret.js";
import { admin, mayAdmin, orNull } from "../kit/api.js";
import { button, field, menu, select } from "../kit/controls.js";
import { dialog, typedConfirmation } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes, count, number, time } from "../kit/format.js";
import { card, columns, empty, facts, heading, muted, table } from "../kit/layout.js";
import { go, href } from "../kit/routes.js";
import { disabledBadge, switchButton } from "./lockouts.js";
import { paged } from "./paged.js";
import { endSessionsItem, none } from "./parts.js";

const QUOTA = "POST /users/{name}/quota";
const LIST = href(["people", "accounts"]);

/** An account has `usage` once the store counts it. */
async function listAccounts() {
    const [{ users }, usage] = await Promise.all([
        admin("GET /users"),
        mayAdmin("GET /usage") ? admin("GET /usage").catch(orNull(409)) : null,
    ]);
    const lines = new Map(usage?.owners.map((line) => [line.owner, line]));
    return users.map((one) => ({ ...one, usage: usage && (lines.get(one.id) ?? { bytes: 0, objects: 0, quota: {} }) }));
}

const used = ({ usage }, name, format) => [
    format(usage[name]),
    usage.quota[name] != null && muted(` of ${format(usage.quota[name])}`),
];

const create = () =>
    askForKey(
        "Create an account",
        [
            field("Id", "id", {
                required: true,
                pattern: "(?!\\.+$)[\\w+=.@\\-]+",
                help: "Letters, digits and + = . @ _ -. The id cannot change.",
            }),
            field("Name", "name", { placeholder: "Optional" }),
            field("Email", "email", { type: "email", placeholder: "Optional" }),
        ],
        (body) => admin("POST /users", {}, { body }),
    );

function remove({ id, buckets }, all) {
    const heirs = ["root", ...all.map((one) => one.id).filter((other) => other !== id)];
    dialog(
        ["Delete the account ", userText(id)],
        [
            h("p", "Its keys, users, groups, roles and policies are deleted with it."),
            buckets.length > 0 && select(`Give its ${count(buckets.length, "bucket")} to`, "bucketsTo", heirs),
            typedConfirmation(id),
        ],
        { label: "Delete", danger: true, submit: ({ bucketsTo }) => admin("DELETE /users/{id}", { id, bucketsTo }) },
    ).then((isDone) => isDone && go(LIST));
}

export async function accountsTab() {
    const accounts = await listAccounts();
    const isCounted = accounts.every((one) => one.usage);
    const nameCell = ({ id, name, isDisabled }) => [
        h("a.fw-semibold", { href: href(["people", "accounts", id]) }, userText(id)),
        disabledBadge(isDisabled),
        name !== id && h(".small", muted(userText(name))),
    ];
    const definitions = [
        ["Account", nameCell],
        ["Number", (one) => h("code", one.accountId), "wide-only"],
        ["Buckets", (one) => number(one.buckets.length), "number wide-only"],
        isCounted && ["Size", (one) => used(one, "bytes", bytes), "number"],
    ];
    const show = (rows) => table("Accounts", definitions, rows, empty("building", "Only the root account exists."));
    return {
        about: "An account is a tenant, with buckets, users and policies of its own.",
        controls: [
            !isCounted && countButton(),
            mayAdmin("POST /users") && button("Create account", create, { kind: "primary", icon: "plus" }),
        ],
        content: card(
            null,
            paged("Find an account", accounts, (one) => `${one.id} ${one.name} ${one.email} ${one.accountId}`, show),
            { flush: true },
        ),
    };
}

function usageCard(account) {
    const edit = () => editQuota(account.id, account.usage?.quota, QUOTA);
    const content = account.usage
        ? facts([
              ["Size", used(account, "bytes", bytes)],
              ["Objects", used(account, "objects", number)],
          ])
        : [h("p", "This store does not count its usage yet."), countButton()];
    return card("Usage and quota", content, {
        controls: mayAdmin(QUOTA) && button("Set quota", edit, { small: true }),
    });
}

export async function accountPage(id) {
    const all = await listAccounts();
    const account = all.find((one) => one.id === id);
    if (!account) return null;
    const addKey = () =>
        askForKey("Add a key", h("p", "The key has all rights of this account."), () =>
            admin("POST /credentials", {}, { body: { user: id } }),
        );
    const details = facts([
        account.name && ["Name", userText(account.name)],
        account.email && ["Email", userText(account.email)],
        ["Number", h("code.user-select-all", account.accountId)],
        ["Access keys", number(account.accessKeys.length)],
        ["Created", time(account.createdAt)],
    ]);
    const link = (name) => h("a.text-break", { href: href(["buckets", name]) }, name);
    const show = (rows) => table("Own buckets", [["Name", link]], rows, none("This account has no buckets."));
    return [
        heading(userText(id), {
            above: [["Accounts", LIST]],
            badges: disabledBadge(account.isDisabled),
            controls: [
                mayAdmin("POST /credentials") && button("Add key", addKey),
                switchButton("account", id, account.accountId, account.isDisabled),
                menu("More", [
                    endSessionsItem(id, account.accountId),
                    mayAdmin("DELETE /users/{id}") && ["Delete account", () => remove(account, all), "trash"],
                ]),
            ],
        }),
        columns(card("Details", details), mayAdmin("GET /usage") && usageCard(account)),
        card("Buckets", paged("Find a bucket", account.buckets, String, show), { flush: true }),
    ];
}
