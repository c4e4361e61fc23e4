// Plans and applies an access file.
import { admin, ApiError, mayAdmin } from "../kit/api.js";
import { field, form, submitButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { count } from "../kit/format.js";
import { badge, card, empty, table } from "../kit/layout.js";

export const PLAN = "POST /access/plan";
const APPLY = "POST /access/apply";

const CHANGES = [
    ["Change", ({ verb }) => badge(verb, verb === "delete" ? "danger" : "secondary")],
    [
        "Entity",
        ({ kind, name, account, details }) => [
            userText(`${kind} ${name} in ${account}`),
            details.map((line) => h(".small", userText(line))),
        ],
    ],
];

async function plan({ text }) {
    if (/^[^#\n]*\bsecretKey(File|Env)"?:/m.test(text))
        throw new ApiError(400, "A browser cannot read secretKeyFile or secretKeyEnv. Use 'ambryctl access apply'.");
    const run = async (route) => (await admin(route, {}, { body: { text, secrets: {} } })).changes;
    const changes = await run(PLAN);
    const apply = async () => notify(`Applied ${count((await run(APPLY)).length, "change")}.`);
    dialog("The plan", table("Changes", CHANGES, changes, empty("check", "The store matches the file.")), {
        wide: true,
        label: "Apply",
        submit: changes.length > 0 && mayAdmin(APPLY) ? apply : undefined,
    });
}

export function accessFileTab() {
    const help = "It replaces the earlier file of the same name: entities that it no longer has are deleted.";
    const text = field("YAML or JSON", "text", { rows: 16, required: true, class: "font-monospace", help });
    return {
        about: "An access file declares users, groups, roles and policies as code.",
        content: card(null, form(plan, text, submitButton("Show the plan"))),
    };
}
