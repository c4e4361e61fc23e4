import { admin, call, mayAdmin, session } from "../kit/api.js";
import { check, copyField, field, select } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note, notify } from "../kit/feedback.js";
import { time } from "../kit/format.js";
import { region } from "../kit/layout.js";
import { nameOf } from "./paths.js";

const LIVES = [
    [900, "15 minutes"],
    [3_600, "1 hour"],
    [86_400, "1 day"],
    [604_800, "7 days"],
    [0, "Another time"],
];

const REVOKE = "POST /sessions/revoke";

/** An operator can also revoke the links of others, and beyond a user's limit. */
const revoke = (url) =>
    call("DELETE", "share", { body: { url } }).catch((fault) =>
        url && [403, 409].includes(fault.status) && mayAdmin(REVOKE)
            ? admin(REVOKE, { of: new URL(url).searchParams.get("X-Amz-Credential").split("/")[0] }).catch((refusal) =>
                  Promise.reject(refusal.status === 404 ? fault : refusal),
              )
            : Promise.reject(fault),
    );

export function askToRevokeLinks() {
    const onchange = ({ target }) => (target.form.elements.url.disabled = target.checked);
    dialog(
        "Revoke share links",
        [field("Link to revoke", "url", { type: "url", required: true }), check("All my links", "all", { onchange })],
        { label: "Revoke", danger: true, submit: ({ url = null }) => revoke(url).then(() => notify("Revoked.")) },
    );
}

export function share(bucket, { key, versionId }) {
    // A role's session or a key may end earlier. The longest choice then names that time.
    const left = session.linksEndAt ? Math.ceil((new Date(session.linksEndAt) - Date.now()) / 1000) : Infinity;
    const possible = LIVES.filter(([life]) => life === 0 || life < left);
    if (possible.length < LIVES.length)
        possible.splice(-1, 0, [Math.min(Math.max(left, 1), 604_800), `Until ${time(session.linksEndAt)}`]);
    let seconds = Math.min(86_400, Math.max(left, 1));
    const link = region(async () => {
        const { url, expiresAt } = await call("POST", "share", { body: { bucket, key, versionId, seconds } });
        return [
            copyField("Link", url),
            h(
                "p",
                `Anyone with this link can download the object until ${time(expiresAt)}, as long as you can. The menu under your name revokes it.`,
            ),
            /^(localhost|127\.[\d.]+|\[::1\])$/.test(new URL(url).hostname) &&
                note(
                    "info",
                    "This link works only on the server's machine. Set ",
                    h("code", "console.s3Url"),
                    " to the public address.",
                ),
        ];
    });
    const onchange = ({ target: { form } }) => {
        const life = Number(form.elements.life.value);
        other.hidden = life > 0;
        seconds = life || Math.round(3_600 * form.elements.hours.value);
        link.refresh();
    };
    // Enter would close the dialog before the new link is copied.
    const onkeydown = (event) => event.key === "Enter" && (event.preventDefault(), event.target.blur());
    const other = h(
        "div",
        { hidden: true },
        field("Hours", "hours", { type: "number", min: 0, step: "any", value: 12, onchange, onkeydown }),
    );
    dialog(
        ["Share ", userText(nameOf(key))],
        [select("Valid for", "life", possible, { value: seconds, onchange }), other, link],
    );
}
