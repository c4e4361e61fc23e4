import { mayAdmin } from "../kit/api.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { filterOf } from "./filters.js";
import { logPage } from "./log.js";
import { RATE_LIMITS, rateLimitsPage } from "./rate-limits.js";
import { topPage } from "./top.js";
import { tracePage } from "./trace.js";

/** The path; the label; the page; the admin operation, unless it has the same path. */
const TABS = [
    ["trace", "Live", tracePage],
    ["top", "Top", topPage],
    ["log", "Access log", logPage],
    ["rate-limits", "Rate limits", rateLimitsPage, RATE_LIMITS],
];
const offered = () => TABS.filter(([path, , , route]) => mayAdmin(route ?? `GET /activity/${path}`));

async function page({ path: [tab = offered()[0]?.[0]], query, signal }) {
    const show = TABS.find(([path]) => path === tab)?.[2];
    if (!show) return null;
    const links = offered().map(([path, label]) => [label, href(["activity", path], filterOf(query)), path === tab]);
    return [
        heading("Activity", { about: "The requests to this gateway. In a cluster, each gateway has its own." }),
        tabs("Activity", links),
        await show(query, signal),
    ];
}

export default {
    name: "activity",
    label: "Activity",
    icon: "wave-square",
    isOffered: () => offered().length > 0,
    page,
};
