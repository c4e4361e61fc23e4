import { mayAdmin, session } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { accessFileTab, PLAN } from "./access-file.js";
import { accountPage, accountsTab } from "./accounts.js";
import { isPrintedName, PEOPLE, peopleTab, personPage } from "./everybody.js";
import { EXPLAIN, explainTab } from "./explain.js";
import { pluralOf } from "./iam.js";
import { identityPage } from "./identity.js";
import { entitiesTab } from "./lists.js";
import { DISABLED, disabledTab } from "./lockouts.js";
import { policyPage } from "./policy.js";
import { offersSignOn, signOnTab } from "./sign-on.js";

const KINDS = ["Group", "Policy", "Role"];

/** Addresses of earlier releases. */
const MOVED = new Map([
    ["directory", "sign-on"],
    ["providers", "sign-on"],
]);

const may = (action) => session.iamActions.includes(action);

/** A page `under` a tab is a button there, and has a tab of its own only for a caller without that one. */
const TABS = [
    {
        path: "users",
        label: "Users",
        isOffered: () => mayAdmin(PEOPLE) || may("ListUsers"),
        load: () => (mayAdmin(PEOPLE) ? peopleTab() : entitiesTab("User")),
        detail: (id) => (isPrintedName(id) ? personPage(id) : identityPage("User", id)),
    },
    ...KINDS.map((kind) => ({
        path: pluralOf(kind).toLowerCase(),
        label: pluralOf(kind),
        isOffered: () => may(`List${pluralOf(kind)}`),
        load: () => entitiesTab(kind),
        detail: (id) => (kind === "Policy" ? policyPage(id) : identityPage(kind, id)),
    })),
    { path: "sign-on", label: "Sign-on", isOffered: offersSignOn, load: signOnTab },
    {
        path: "access-file",
        label: "Access file",
        under: "policies",
        isOffered: () => mayAdmin(PLAN),
        load: accessFileTab,
    },
    {
        path: "accounts",
        label: "Accounts",
        isOffered: () => mayAdmin("GET /users"),
        load: accountsTab,
        detail: accountPage,
    },
    { path: "disabled", label: "Locked out", under: "users", isOffered: () => mayAdmin(DISABLED), load: disabledTab },
    {
        path: "explain",
        label: "Why was this denied?",
        isOffered: () => mayAdmin(EXPLAIN) || may("SimulatePrincipalPolicy"),
        load: explainTab,
    },
];

const offeredTabs = () => TABS.filter((tab) => tab.isOffered());

async function page({ path: [name, id], query }) {
    if (id) return TABS.find((tab) => tab.path === name)?.detail?.(id);
    const offered = offeredTabs();
    const current = offered.find((tab) => !name || tab.path === (MOVED.get(name) ?? name));
    if (!current) return null;
    const { content, controls, about } = await current.load(query);
    const parentOf = (tab) => offered.find((one) => one.path === tab.under);
    const hrefOf = (tab) => href(["people", tab.path]);
    const buttons = offered.filter((tab) => parentOf(tab) === current).map((tab) => button(tab.label, hrefOf(tab)));
    const parent = parentOf(current);
    return [
        heading(parent ? current.label : "People", {
            above: parent && [[parent.label, hrefOf(parent)]],
            about,
            controls: [buttons, controls],
        }),
        !parent &&
            tabs(
                "People",
                offered.map((tab) => !parentOf(tab) && [tab.label, hrefOf(tab), tab === current]),
            ),
        content,
    ];
}

export default {
    name: "people",
    label: "People",
    icon: "users",
    isOffered: () => offeredTabs().length > 0,
    page,
};
