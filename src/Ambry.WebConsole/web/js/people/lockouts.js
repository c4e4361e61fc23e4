// Locks accounts, users and people of OIDC providers out, and admits them again.
import { admin, mayAdmin, mayMinio, minio } from "../kit/api.js";
import { button, field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { badge, card, empty, table } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { paged } from "./paged.js";
import { confirmStep, showWarning } from "./parts.js";

export const DISABLED = "GET /users/disabled";
const [DISABLE, ENABLE] = ["POST /users/disable", "POST /users/enable"];
const EFFECT =
    "All keys and service accounts are refused until you enable it again. Sessions, sign-ins and share links end for good.";

export const disabledBadge = (isDisabled) => Boolean(isDisabled) && [" ", badge("Disabled", "warning")];

const showEffect = (line) => void (showWarning(line) || notify(userText(line)));

const enableButton = (label, name, options) =>
    mayAdmin(ENABLE) && button(label, () => admin(ENABLE, { name }).then(showWarning).then(reload), options);

/** `name` is the one that the operations take. Returns false without the right. */
export const switchButton = (noun, title, name, isDisabled) =>
    isDisabled
        ? enableButton(`Enable ${noun}`, name)
        : mayAdmin(DISABLE) &&
          button(`Disable ${noun}`, () =>
              confirmStep("Disable", title, EFFECT, () => admin(DISABLE, { name }).then(showEffect)),
          );

/** The same by MinIO's calls, which also take a group. */
export function minioSwitch(kind, name, isDisabled) {
    const [noun, verb] = [kind.toLowerCase(), isDisabled ? "Enable" : "Disable"];
    const query = { [kind === "User" ? "accessKey" : "group"]: name, status: isDisabled ? "enabled" : "disabled" };
    const apply = () => minio(`PUT set-${noun}-status`, query);
    const effect =
        kind === "User" ? EFFECT : "Its members lose its permissions and its denials until you enable it again.";
    return (
        mayMinio(verb + kind) &&
        button(`${verb} ${noun}`, () => (isDisabled ? apply().then(reload) : confirmStep(verb, name, effect, apply)))
    );
}

function askForName() {
    const help =
        "An account, ACCOUNT/USER, ldap#LOGIN, or for OIDC the provider's URL, “#” and the person's sub, user name or email.";
    change("Disable somebody", [field("Name", "name", { required: true, help }), h("p", EFFECT)], {
        label: "Disable",
        danger: true,
        submit: ({ name }) => admin(DISABLE, { name: name.trim() }).then(showEffect),
    });
}

export async function disabledTab() {
    const { names, unmatched } = await admin(DISABLED);
    const definitions = [
        ["Name", (name) => [userText(name), unmatched?.includes(name) && [" ", badge("Stops no keys", "warning")]]],
        ["", (name) => enableButton("Enable", name, { small: true, "aria-label": `Enable ${name}` }), "number"],
    ];
    const show = (rows) => table("Locked out", definitions, rows, empty("user-lock", "Nobody is locked out."));
    return {
        about: "The accounts, users and people of OIDC or LDAP that are disabled.",
        controls: mayAdmin(DISABLE) && button("Disable somebody", askForName),
        content: card(null, paged("Find a name", names, String, show), { flush: true }),
    };
}
