import { allowed, mayAdmin, session } from "../kit/api.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { accountPage, accountsTab } from "./accounts.js";
import { EXPLAIN, explainTab } from "./explain.js";
import { arnOf, pluralOf } from "./iam.js";
import { identityPage } from "./identity.js";
import { entitiesTab } from "./lists.js";
import { DISABLED, disabledTab } from "./lockouts.js";
import { policyPage } from "./policy.js";

const KINDS = ["User", "Group", "Role", "Policy"];

const TABS = [
    ...KINDS.map((kind) => ({
        path: pluralOf(kind).toLowerCase(),
        label: pluralOf(kind),
        isOffered: (may) => may[kind],
        load: () => entitiesTab(kind),
        detail: (id) => (kind === "Policy" ? policyPage(id) : identityPage(kind, id)),
    })),
    {
        path: "accounts",
        label: "Accounts",
        isOffered: () => mayAdmin("GET /users"),
        load: accountsTab,
        detail: accountPage,
    },
    { path: "disabled", label: "Locked out", isOffered: () => mayAdmin(DISABLED), load: disabledTab },
    {
        path: "explain",
        label: "Why was this denied?",
        isOffered: (may) => mayAdmin(EXPLAIN) || may.simulate || may.simulateSelf,
        load: explainTab,
    },
];

async function offeredTabs() {
    const may = await allowed({
        ...Object.fromEntries(KINDS.map((kind) => [kind, [`iam:List${pluralOf(kind)}`, arnOf(kind)]])),
        simulate: ["iam:SimulatePrincipalPolicy", arnOf("User", "any")],
        simulateSelf: ["iam:SimulatePrincipalPolicy", session.arn],
    });
    return TABS.filter((tab) => tab.isOffered(may));
}

async function page({ path: [name, id], query }) {
    if (id) return TABS.find((tab) => tab.path === name)?.detail?.(id);
    const offered = await offeredTabs();
    const current = offered.find((tab) => !name || tab.path === name);
    if (!current) return null;
    const { content, ...top } = await current.load(query);
    return [
        heading("People", top),
        tabs(
            "People",
            offered.map((tab) => [tab.label, href(["people", tab.path]), tab === current]),
        ),
        content,
    ];
}

export default {
    name: "people",
    label: "People",
    icon: "users",
    isOffered: async () => (await offeredTabs()).length > 0,
    page,
};
