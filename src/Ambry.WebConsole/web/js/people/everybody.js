// One list of the local, LDAP and OIDC people, and the page of a person whom IAM does not manage.
import { keysCard } from "../keys/table.js";
import { admin, mayAdmin, session } from "../kit/api.js";
import { button, menu } from "../kit/controls.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { ago, number, time } from "../kit/format.js";
import { badge, card, columns, empty, facts, heading, muted, table } from "../kit/layout.js";
import { attachButton } from "./directory.js";
import { EXPLAIN, explainHref } from "./explain.js";
import { pageOf } from "./iam.js";
import { checkButton, removeItem, suspensions } from "./ldap.js";
import { createButton } from "./lists.js";
import { switchButton } from "./lockouts.js";
import { paged } from "./paged.js";
import { endSessionsItem, lines, none } from "./parts.js";

export const PEOPLE = "GET /people";

const KINDS = { local: "Local", ldap: "Directory", oidc: "Single sign-on" };
const STATES = {
    "user-disabled": ["Disabled", "All keys and sign-ins of this person are refused."],
    "account-disabled": ["Account disabled", "This person's account is locked out."],
    "provider-missing": ["Provider missing", "The server's configuration lacks this person's provider."],
    outdated: ["Must sign in", "The keys are refused until this person signs in again."],
    suspended: [
        "Suspended",
        "The directory no longer shows this person, so the keys are refused. They resume if the person returns, and are otherwise deleted after 30 days.",
    ],
};

/** A printed name has a slash or "#", which no name of IAM has. */
export const isPrintedName = (id) => /[/#]/.test(id);

async function listPeople(name) {
    const [{ people }, suspended] = await Promise.all([admin(PEOPLE, { name }), suspensions()]);
    return people.map((one) => ({ ...one, suspendedAt: one.state === "suspended" && suspended.get(one.subject) }));
}

const isOfRoot = (person) => person.account === "root";
const titleOf = (person) => (isOfRoot(person) ? person.login : person.name);
const stateBadge = ({ state }) => state !== "enabled" && [" ", badge(STATES[state]?.[0] ?? state, "warning")];

const hrefOf = (person) =>
    pageOf(
        "User",
        person.kind === "local" && isOfRoot(person) && session.iamActions.includes("ListUsers")
            ? person.login
            : person.name,
    );

export async function peopleTab() {
    const [people, create] = await Promise.all([listPeople(), createButton("User")]);
    people.sort((a, b) => titleOf(a).localeCompare(titleOf(b)));
    const hasKinds = people.some((one) => one.kind !== "local");
    const nameCell = (one) => [
        h("a.fw-semibold", { href: hrefOf(one) }, userText(titleOf(one))),
        stateBadge(one),
        one.email && one.email !== one.login && h(".small", muted(userText(one.email))),
        hasKinds && h(".d-md-none.small", muted(KINDS[one.kind])),
    ];
    const definitions = [
        ["Name", nameCell],
        hasKinds && ["Signs in by", (one) => KINDS[one.kind], "wide-only"],
        ["Policies", (one) => one.policies.map((name, i) => [i > 0 && ", ", h("span.d-inline-block", userText(name))])],
        ["Keys", (one) => number(one.keys), "number"],
        hasKinds && [
            "Last sign-in",
            (one) => one.signedInAt && muted(h("span", { title: time(one.signedInAt) }, ago(one.signedInAt))),
            "number wide-only",
        ],
    ];
    const textOf = (one) =>
        [one.name, one.email, one.subject, KINDS[one.kind], STATES[one.state]?.[0], ...one.policies].join(" ");
    const show = (rows) => table("Users", definitions, rows, empty("user", "There are no users yet."));
    return {
        about: "People and programs. Those of a directory or single sign-on appear after their first sign-in.",
        controls: [people.some((one) => one.suspendedAt) && checkButton(), create],
        content: card(null, paged("Find a user", people, textOf, show), { flush: true }),
    };
}

function controls(person) {
    const { name, login, state } = person;
    const isSelf = person.arn === session.arn;
    return [
        mayAdmin(EXPLAIN) && button("Check access", explainHref({ user: name })),
        person.suspendedAt && checkButton(),
        !isSelf && switchButton("user", login, name, state === "user-disabled"),
        menu("More", [endSessionsItem(login, name), person.kind === "ldap" && person.arn && removeItem(person)]),
    ];
}

export async function personPage(id) {
    const people = await listPeople(id);
    const person = people.length === 1 ? people[0] : people.find((one) => one.name === id);
    if (!person) return null;
    const { kind, policies, groups, state, suspendedAt } = person;
    const details = facts([
        ["Full name", h("code.user-select-all", userText(person.name))],
        ["Signs in by", KINDS[kind]],
        [kind === "ldap" ? "DN" : "Subject", person.subject && userText(person.subject)],
        ["Email", person.email && userText(person.email)],
        kind !== "local" && ["Last sign-in", person.signedInAt ? `About ${time(person.signedInAt)}` : "Never"],
        ["Suspended since", suspendedAt && time(suspendedAt)],
        kind !== "oidc" && ["Groups", lines(groups)],
        ["Keys", number(person.keys)],
    ]);
    const source = {
        ldap: "They come from the person's DN and groups, and are changed under Sign-on.",
        oidc: "They come from the provider's token or its settings, and are changed there.",
        local: "They are changed in this user's own account.",
    };
    return [
        heading(userText(titleOf(person)), {
            above: [["Users", pageOf("User")]],
            badges: stateBadge(person),
            controls: controls(person),
        }),
        STATES[state] && note("warning", STATES[state][1]),
        columns(
            card(
                "Policies",
                [
                    table("Policies that apply", [["Name", userText]], policies, none("No policy applies.")),
                    h(".card-footer.small", muted(source[kind])),
                ],
                { flush: true, controls: kind === "ldap" && attachButton(person.subject) },
            ),
            card("Details", details),
        ),
        kind !== "local" &&
            person.arn &&
            (await keysCard({ user: person.name, refusal: state !== "enabled" && state })),
    ];
}
