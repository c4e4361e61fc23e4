// The people of an LDAP directory who have sessions or keys, and questions to the directory.
import { admin, mayAdmin } from "../kit/api.js";
import { button, field, rowButton } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { notify } from "../kit/feedback.js";
import { card, empty, facts, muted, region, table } from "../kit/layout.js";
import { reload } from "../kit/routes.js";
import { paged } from "./paged.js";
import { confirmStep } from "./parts.js";

const [LIST, FIND, CHECK, REMOVE] = ["GET /ldap", "POST /ldap/find", "POST /ldap/check", "POST /ldap/remove"];
const TITLE = "People with sessions or keys";

const lines = (names) => (names.length > 0 ? names.map((name) => h("div", userText(name))) : muted("None"));

async function find() {
    const person = await dialog("Look up a person", field("Login name or DN", "name", { required: true }), {
        label: "Look up",
        submit: ({ name }) => admin(FIND, { name: name.trim() }),
    });
    if (!person) return;
    const rows = { DN: userText(person.dn), Groups: lines(person.groups), Policies: lines(person.policies) };
    dialog(userText(person.login), facts(Object.entries(rows)), { wide: true });
}

async function check() {
    const { confirmed, removed, unconfirmed, fault, notes = [] } = await admin(CHECK);
    const counts = `${confirmed} confirmed, ${removed} suspended, ${unconfirmed} unconfirmed.`;
    const texts = [counts, fault, ...notes].filter(Boolean).map((text) => h("p", userText(text)));
    if (texts.length > 1) await dialog(fault ? "The check is incomplete" : "The check is done", texts);
    else notify(counts);
    reload();
}

async function list() {
    const { people, fault } = await admin(LIST);
    const effect = "The sessions end and the keys are deleted. A person in the directory can sign in again.";
    const remove = ({ login, dn }) => confirmStep("Remove", login, effect, () => admin(REMOVE, { name: dn }));
    const definitions = [
        ["Login", (one) => userText(one.login)],
        ["Distinguished name", (one) => userText(one.dn), "wide-only"],
        ["Policies", (one) => lines(one.policies)],
        mayAdmin(REMOVE) && ["", (one) => rowButton(`Remove ${one.login}`, "trash", () => remove(one)), "number"],
    ];
    const show = (rows) => table(TITLE, definitions, rows, empty("users", "Nobody has signed in lately."));
    return [
        fault && h(".alert.alert-warning.m-3", "The last call of the directory failed: ", userText(fault)),
        paged("Find a person", people, (one) => `${one.login} ${one.dn}`, show),
    ];
}

/** False without the right. */
export function directoryPeople() {
    const controls = [
        mayAdmin(FIND) && button("Look up a person", find, { small: true }),
        mayAdmin(CHECK) && button("Check now", check, { small: true }),
    ];
    return mayAdmin(LIST) && card(TITLE, region(list), { controls, flush: true });
}
