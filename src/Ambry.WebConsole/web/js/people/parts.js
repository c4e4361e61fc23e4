// Elements and dialogs that the pages of identities, policies and keys share.
import { admin, ApiError, mayAdmin, orNull } from "../kit/api.js";
import { field, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { fill, h, userText } from "../kit/dom.js";
import { notify, warn } from "../kit/feedback.js";
import { muted } from "../kit/layout.js";
import { indented } from "../kit/policy-editor.js";
import { policyInWords } from "../kit/policy-words.js";
import { isBuiltIn, listEntities, nameOf } from "./iam.js";

export const none = (text) => h(".card-body", muted(text));

export const lines = (names) => (names.length > 0 ? names.map((name) => h("div", userText(name))) : muted("None"));

export const policyView = (text) => [policyInWords(text), h("pre.preview", { tabindex: 0 }, indented(text))];

export const arnView = (arn) => h("code.user-select-all", userText(arn));

/** Asks before a step that takes something away. */
export const confirmStep = (label, name, consequence, submit) =>
    change([`${label} `, userText(name)], h("p", consequence), { label, danger: true, submit });

/** A field named after the kind, whose value is a name or a policy's ARN. A caller that cannot list types it. */
export async function chooser(kind, { except = [], required = true, label = kind, value } = {}) {
    const entities = await listEntities(kind).catch(orNull(403));
    if (!entities) return field(label, kind, { required, value, help: kind === "Policy" ? "Its ARN." : "Its name." });
    const ids = entities.map((one) => (kind === "Policy" ? one.Arn : nameOf(one.Arn)));
    const choices = [...new Set([...ids, value])]
        .filter((id) => id && !except.includes(id))
        .sort((a, b) => isBuiltIn(a) - isBuiltIn(b))
        .map((id) => [id, isBuiltIn(id) ? `${nameOf(id)} (built in)` : nameOf(id)]);
    const about = h("span");
    const onchange = ({ target }) => fill(about, userText(entities[ids.indexOf(target.value)]?.Description ?? ""));
    const options = { required, value, ...(kind === "Policy" && { onchange, help: about }) };
    return select(label, kind, [["", required ? "Choose…" : "None"], ...choices], options);
}

/** Runs [step, undo] pairs and returns the last result. A failure undoes the finished steps, so a retry can succeed. */
export async function allOrNothing(name, steps) {
    const undos = [];
    let result;
    try {
        for (const [step, undo] of steps.filter(Boolean)) {
            result = await step();
            undos.unshift(undo);
        }
        return result;
    } catch (fault) {
        try {
            for (const undo of undos) await undo?.();
        } catch {
            throw new ApiError(fault.status, `${fault.message} (The unfinished ${name} could not be deleted.)`);
        }
        throw fault;
    }
}

/** Keeps a lock-out's or a revocation's line on the screen if it has a warning, and returns whether it has. */
export function showWarning(line) {
    const hasWarning = line.includes("; warning: ");
    if (hasWarning) warn(userText(line));
    return hasWarning;
}

const REVOKE = "POST /sessions/revoke";

/** An item for a menu; false without the right. */
export function endSessionsItem(name, of) {
    const submit = () => admin(REVOKE, { of }).then((line) => showWarning(line) || notify("The sessions have ended."));
    const text =
        "Its temporary credentials, sign-ins and share links end. Access keys and service accounts stay valid.";
    const ask = () =>
        change(["End the sessions of ", userText(name)], h("p", text), { label: "End sessions", danger: true, submit });
    return mayAdmin(REVOKE) && ["End sessions", ask, "right-from-bracket"];
}
