// The rate limits of keys, users, accounts and buckets.
import { exactly } from "../buckets/quota.js";
import { admin, mayAdmin } from "../kit/api.js";
import { button, field, rowButton, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { bytes, number } from "../kit/format.js";
import { actions, badge, card, empty, muted, table } from "../kit/layout.js";

export const RATE_LIMITS = "GET /rate-limits";
const SET = "POST /rate-limits";
const REMOVE = "DELETE /rate-limits";
const SCOPES = { user: "User", key: "Access key", account: "Account", bucket: "Bucket" };

function edit({ scope, name, requests, upload, download } = {}) {
    const placeholder = "No limit";
    const size = (label, key, value) =>
        field(label, key, { value: value && exactly(value), placeholder, help: "Such as 10MiB." });
    const submit = (values) => {
        const given = Object.entries(values).filter(([, value]) => value);
        return admin(SET, {}, { body: { scope, name, ...Object.fromEntries(given) } });
    };
    const help = "Write a user outside the root account as ACCOUNT/USER.";
    const subject = name
        ? h("p", `${SCOPES[scope]} `, h("strong", userText(name)))
        : [select("Applies to", "scope", Object.entries(SCOPES)), field("Name", "name", { required: true, help })];
    const rates = [
        field("Requests a second", "requests", { value: requests, type: "number", min: 1, placeholder }),
        size("Upload a second", "upload", upload),
        size("Download a second", "download", download),
    ];
    change("Rate limit", [subject, rates], { submit });
}

function remove({ scope, name }) {
    const text = h("p", h("strong", userText(name)), " then has no rate limit of its own.");
    change("Remove rate limit", text, { label: "Remove", submit: () => admin(REMOVE, { scope, name }) });
}

const rate = (key, format) => (limit) => (limit[key] == null ? muted("No limit") : `${format(limit[key])}/s`);

const controls = (limit) =>
    actions(
        limit.exists && rowButton(`Edit ${limit.name}`, "pen", () => edit(limit)),
        rowButton(`Remove ${limit.name}`, "trash", () => remove(limit)),
    );

export async function rateLimitsPage(_query, signal) {
    const { limits } = await admin(RATE_LIMITS, {}, { signal });
    const columns = [
        ["Name", ({ name, exists }) => actions(userText(name), !exists && badge("gone", "warning"))],
        ["Applies to", ({ scope }) => SCOPES[scope] ?? scope],
        ["Requests", rate("requests", number), "number"],
        ["Upload", rate("upload", bytes), "number"],
        ["Download", rate("download", bytes), "number"],
        mayAdmin(SET) && ["", controls],
    ];
    const list = table("Rate limits", columns, limits, empty("wave-square", "There are no rate limits."));
    const add = mayAdmin(SET) && button("Add rate limit", () => edit(), { small: true });
    return card("Rate limits at each gateway", list, { flush: true, controls: add });
}
