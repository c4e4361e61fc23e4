// Questions to an LDAP directory about its people.
import { admin, mayAdmin, session } from "../kit/api.js";
import { button, field } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note, notify } from "../kit/feedback.js";
import { facts } from "../kit/layout.js";
import { go, reload } from "../kit/routes.js";
import { pageOf } from "./iam.js";
import { lines } from "./parts.js";

const [LIST, FIND, CHECK, REMOVE] = ["GET /ldap", "POST /ldap/find", "POST /ldap/check", "POST /ldap/remove"];
const ADOPTION = "POST /ldap/adopt";

/** A note of the check has it if an adoption would resume somebody. */
const ADOPT = "`ambryctl ldap check --adopt`";

/** By DN, the times since when people are suspended. */
export async function suspensions() {
    const { people } = session.hasDirectory && mayAdmin(LIST) ? await admin(LIST) : { people: [] };
    return new Map(people.filter((one) => one.suspendedAt).map((one) => [one.dn, one.suspendedAt]));
}

async function find() {
    const person = await dialog("Look up a person", field("Login name or DN", "name", { required: true }), {
        label: "Look up",
        submit: ({ name }) => admin(FIND, { name: name.trim() }),
    });
    if (!person) return;
    const rows = { DN: userText(person.dn), Groups: lines(person.groups), Policies: lines(person.policies) };
    dialog(userText(person.login), facts(Object.entries(rows)), { wide: true });
}

async function check(adopt) {
    const { confirmed, removed, resumed, unconfirmed, fault, notes } = await admin(adopt ? ADOPTION : CHECK);
    const counts = `${confirmed} confirmed, ${removed} suspended, ${resumed} resumed, ${unconfirmed} unconfirmed.`;
    const texts = [counts, fault, ...notes]
        .filter(Boolean)
        .map((text) => h("p", userText(text.replace(ADOPT, "adopting it"))));
    const title = fault ? "The check is incomplete" : "The check is done";
    reload();
    if (texts.length === 1) return notify(counts);
    const isOffered = !adopt && mayAdmin(ADOPTION) && notes.some((text) => text.includes(ADOPT));
    if (!isOffered) return void dialog(title, texts);
    const risk = note(
        "warning",
        "Adopt the new entries only if they are the same people. A newcomer who was given a leaver's name would get that person's keys.",
    );
    const options = { label: "Adopt the new entries", cancel: "Leave them suspended", danger: true, submit() {} };
    if (await dialog(title, [texts, risk], options)) await check(true);
}

/** These three are false without the right. */
export const findButton = (options) => mayAdmin(FIND) && button("Look up a person", find, options);

export const checkButton = (options) => mayAdmin(CHECK) && button("Check people now", () => check(), options);

export function removeItem({ login, name }) {
    const effect = "The sessions end and the keys are deleted for good. A person in the directory can sign in again.";
    const submit = () => admin(REMOVE, { name }).then(() => go(pageOf("User")));
    const ask = () => dialog(["Remove ", userText(login)], h("p", effect), { label: "Remove", danger: true, submit });
    return mayAdmin(REMOVE) && ["Remove with all keys", () => void ask(), "trash"];
}
