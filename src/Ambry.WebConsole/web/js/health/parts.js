// The parts that several Health pages show.
import { h, userText } from "../kit/dom.js";
import { ago, bytes, time } from "../kit/format.js";
import { badge, card, meter, muted } from "../kit/layout.js";
import { manualLink } from "../kit/manual.js";
import { href } from "../kit/routes.js";

/** The step of the server's history, in milliseconds. */
export const REFRESH = 5_000;

export const nodeLink = (name) => h("a", { href: href(["health", "nodes", name]) }, userText(name));

export const when = (value) => h("time.text-nowrap", { datetime: value, title: time(value) }, ago(value));

export const detail = (text) => !!text && h(".small.text-body-secondary", userText(text));

export const usage = (label, used, total) =>
    total > 0 ? [h(".small.mb-1", `${bytes(used)} of ${bytes(total)}`), meter(label, used / total)] : muted("unknown");

/** The server puts commands in backticks. */
const withCommands = (text) =>
    text.split("`").map((part, i) => (i % 2 ? h("code.bg-body-secondary.rounded-1.px-1", part) : part));

const findingItem = ({ severity, node, problem, remedy, page }) =>
    h(
        "li.list-group-item.py-3",
        h(".actions.mb-1", badge(severity, severity === "failing" ? "danger" : "warning"), node && nodeLink(node)),
        h(".fw-semibold", userText(problem)),
        h("div", withCommands(remedy)),
        manualLink("Read more in the manual", page, { class: "small" }),
    );

export const findingsCard = (findings) =>
    findings.length > 0 &&
    card("What to do", h("ul.list-group.list-group-flush", findings.map(findingItem)), { flush: true });
