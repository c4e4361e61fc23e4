import { mayAdmin, mayMinio, session } from "../kit/api.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { accessFileTab, PLAN } from "./access-file.js";
import { accountPage, accountsTab } from "./accounts.js";
import { directoryTab } from "./directory.js";
import { EXPLAIN, explainTab } from "./explain.js";
import { pluralOf } from "./iam.js";
import { identityPage } from "./identity.js";
import { entitiesTab } from "./lists.js";
import { DISABLED, disabledTab } from "./lockouts.js";
import { policyPage } from "./policy.js";
import { providersTab } from "./providers.js";

const KINDS = ["User", "Group", "Role", "Policy"];

const may = (action) => session.iamActions.includes(action);

const TABS = [
    ...KINDS.map((kind) => ({
        path: pluralOf(kind).toLowerCase(),
        label: pluralOf(kind),
        isOffered: () => may(`List${pluralOf(kind)}`),
        load: () => entitiesTab(kind),
        detail: (id) => (kind === "Policy" ? policyPage(id) : identityPage(kind, id)),
    })),
    {
        path: "directory",
        label: "LDAP",
        isOffered: () => session.hasDirectory && mayMinio("ListUserPolicies"),
        load: directoryTab,
    },
    {
        path: "providers",
        label: "OIDC providers",
        isOffered: () => may("ListOpenIDConnectProviders"),
        load: providersTab,
    },
    { path: "access-file", label: "Access file", isOffered: () => mayAdmin(PLAN), load: accessFileTab },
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
        isOffered: () => mayAdmin(EXPLAIN) || may("SimulatePrincipalPolicy"),
        load: explainTab,
    },
];

const offeredTabs = () => TABS.filter((tab) => tab.isOffered());

async function page({ path: [name, id], query }) {
    if (id) return TABS.find((tab) => tab.path === name)?.detail?.(id);
    const offered = offeredTabs();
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
    isOffered: () => offeredTabs().length > 0,
    page,
};
