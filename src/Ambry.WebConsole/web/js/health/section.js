import { mayAdmin } from "../kit/api.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { auditPage } from "./audit.js";
import { jobPage, jobsPage } from "./jobs.js";
import { lostPage } from "./lost.js";
import { nodePage, nodesPage } from "./nodes.js";
import { overviewPage } from "./overview.js";
import { workersPage } from "./workers.js";

/** `itemPage` shows one item of the tab's list. */
const TABS = [
    { name: "overview", label: "Overview", needs: "GET /status", page: overviewPage },
    { name: "nodes", label: "Nodes", needs: "GET /status", page: nodesPage, itemPage: nodePage },
    { name: "audit", label: "Audit", needs: "GET /audit", page: auditPage },
    { name: "lost", label: "Lost keys", needs: "GET /mapping/lost", page: lostPage },
    { name: "jobs", label: "Jobs", needs: "GET /jobs/all", page: jobsPage, itemPage: jobPage },
    { name: "workers", label: "Workers", needs: "GET /workers", page: workersPage },
];

const offered = () => TABS.filter((tab) => mayAdmin(tab.needs));

async function page({ path: [name = offered()[0].name, item], query, signal }) {
    const current = offered().find((tab) => tab.name === name);
    if (!current) return null;
    if (item)
        return current.itemPage?.(
            item,
            [
                ["Health", href(["health"])],
                [current.label, href(["health", name])],
            ],
            signal,
        );
    return [
        heading("Health"),
        tabs(
            "Health",
            offered().map((tab) => [tab.label, href(["health", tab.name]), tab === current]),
        ),
        await current.page(signal, query),
    ];
}

export default { name: "health", label: "Health", icon: "heart-pulse", isOffered: () => offered().length > 0, page };
