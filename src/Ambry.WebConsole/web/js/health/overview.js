import { admin } from "../kit/api.js";
import { h, icon } from "../kit/dom.js";
import { bytes, count, number, time } from "../kit/format.js";
import { region } from "../kit/layout.js";
import { historyPart } from "./history.js";
import { findingsCard, REFRESH } from "./parts.js";

const VERDICTS = {
    well: ["All is well", "success", "circle-check"],
    attention: ["The store needs attention", "warning", "triangle-exclamation"],
    failing: ["The store is failing", "danger", "circle-exclamation"],
};

function banner({ verdict, checkedAt, findings, unchecked }) {
    const [title, kind, symbol] = VERDICTS[verdict];
    const result = `${findings.length > 0 ? count(findings.length, "finding") : "No findings"} at ${time(checkedAt).slice(11)}.`;
    return h(
        `.alert.alert-${kind}.d-flex.gap-3.align-items-center`,
        h(".fs-2", icon(symbol)),
        h("div", h("h2.h5.mb-0", title), h(".small", [result, ...unchecked].join(" "))),
    );
}

const TOLERANCES = { protected: "success", degraded: "warning", unprotected: "secondary", unavailable: "danger" };

function protection({ tolerance, progress }) {
    if (!tolerance) return null;
    const work = progress && `In progress: ${bytes(progress.bytesLeft)} left to copy. ${progress.step}`;
    return h(
        `.card.mb-4.p-3.border-${TOLERANCES[tolerance.state]}`,
        h("h2.h6.text-body-secondary.mb-1", "How many more disks or machines may fail"),
        h(".fs-5", tolerance.text),
        work && h(".small.text-body-secondary", work),
    );
}

const tile = (label, value, about) =>
    h(
        ".col-6.col-xl-3",
        h(
            ".card.h-100.mb-0.p-3",
            h(".small.text-body-secondary", label),
            h(".fs-4.fw-semibold", value),
            h(".small.text-body-secondary", about),
        ),
    );

function tiles({ nodes, capacity }) {
    const reports = nodes.map((node) => node.report).filter(Boolean);
    const disks = reports.flatMap((report) => report.disks);
    const serving = reports.reduce((sum, { replicas }) => sum + replicas.count - replicas.notServing.length, 0);
    return h(
        ".row.g-3.mb-4",
        tile("Nodes", `${reports.length} of ${nodes.length}`, "report their state"),
        tile(
            "Healthy disks",
            number(disks.filter((disk) => disk.state === "healthy").length),
            `${count(serving, "replica")} in service`,
        ),
        tile("Stored", bytes(capacity.storedBytes), "in all replicas"),
        tile("Free", bytes(capacity.totalBytes - capacity.usedBytes), `of ${bytes(capacity.totalBytes)} on the disks`),
    );
}

export function overviewPage(signal, { last }) {
    // A screen reader announces a new verdict, but not every refresh.
    const announcement = h(".visually-hidden", { role: "status" });
    const summary = region(
        async () => {
            const status = await admin("GET /status", {}, { signal });
            if (announcement.textContent !== `Status: ${status.verdict}`)
                announcement.textContent = `Status: ${status.verdict}`;
            return [banner(status), protection(status), findingsCard(status.findings), tiles(status)];
        },
        { every: REFRESH, signal },
    );
    return [announcement, summary, historyPart(last, signal)];
}
