import { mayAdmin } from "../kit/api.js";
import { heading, tabs } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { filterOf } from "./filters.js";
import { logPage } from "./log.js";
import { topPage } from "./top.js";
import { tracePage } from "./trace.js";

/** The path, which is also that of the admin operation; the label; the page. */
const TABS = [
    ["trace", "Live", tracePage],
    ["top", "Top", topPage],
    ["log", "Access log", logPage],
];
const offered = () => TABS.filter(([path]) => mayAdmin(`GET /activity/${path}`));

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
