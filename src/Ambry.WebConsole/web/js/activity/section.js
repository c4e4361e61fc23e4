import { mayAdmin, session } from "../kit/api.js";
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

function scope() {
    if (session.gateways.length > 1) return `The requests to all ${session.gateways.length} gateways.`;
    return session.hasPeers && session.gateways.length === 0
        ? "The requests to one gateway. To see all, list them in console.gateways."
        : "The requests to this store.";
}

async function page({ path: [tab = offered()[0]?.[0]], query, signal }) {
    const show = TABS.find(([path]) => path === tab)?.[2];
    if (!show) return null;
    const links = offered().map(([path, label]) => [label, href(["activity", path], filterOf(query)), path === tab]);
    return [heading("Activity", { about: scope() }), tabs("Activity", links), await show(query, signal)];
}

export default {
    name: "activity",
    label: "Activity",
    icon: "wave-square",
    isOffered: () => offered().length > 0,
    page,
};
