// The plots of the server's history, with the same figures in a sentence and a table.
import { admin, session } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h } from "../kit/dom.js";
import { bytes, count, number, time } from "../kit/format.js";
import { actions, card, region, table } from "../kit/layout.js";
import { href } from "../kit/routes.js";
import { REFRESH } from "./parts.js";
import { plot } from "./plot.js";

const PERIODS = new Map([
    ["15m", "Live"],
    ["6h", "6 hours"],
    ["24h", "24 hours"],
    ["7d", "7 days"],
]);

const rate = (name) => (point) => point[name] / point.seconds;
const total = (points, name) => points.reduce((sum, point) => sum + point[name], 0);
const milliseconds = (seconds) => (seconds == null ? "–" : `${number(Number((seconds * 1000).toPrecision(3)))} ms`);
const latest = (points, name, describe) => {
    const point = points.findLast((one) => one[name] != null);
    return point ? describe(point) : "No figures yet";
};
const byteUnit = (suffix) => (highest) => {
    const size = 1024 ** Math.floor(Math.log2(Math.max(highest, 1)) / 10);
    return [size, bytes(size).slice(1) + suffix];
};
const freeOf = ({ capacity }) => capacity && capacity.totalBytes - capacity.usedBytes;

const CHARTS = [
    {
        title: "Requests",
        unit: () => [1, "/s"],
        lines: [["Requests", rate("requests"), "teal"]],
        summary: (points) => `${number(total(points, "requests"))} in this period`,
    },
    {
        title: "Errors",
        unit: () => [1, "/s"],
        lines: [
            ["Server (5xx)", rate("serverErrors"), "red"],
            ["Client (4xx)", rate("clientErrors"), "amber"],
        ],
        summary: (points) =>
            `${count(total(points, "serverErrors"), "server error")}, ${count(total(points, "clientErrors"), "client error")}`,
    },
    {
        title: "Latency",
        unit: (highest) => (highest >= 2 ? [1, " s"] : [0.001, " ms"]),
        lines: [
            ["Median", (point) => point.medianSeconds, "teal"],
            ["99th percentile", (point) => point.p99Seconds, "violet"],
        ],
        summary: (points) =>
            latest(points, "medianSeconds", (point) => `Last median ${milliseconds(point.medianSeconds)}`),
    },
    {
        title: "Storage traffic",
        unit: byteUnit("/s"),
        lines: [
            ["Written", rate("writtenBytes"), "teal"],
            ["Read", rate("readBytes"), "violet"],
        ],
        summary: (points) =>
            `${bytes(total(points, "writtenBytes"))} written, ${bytes(total(points, "readBytes"))} read`,
    },
    {
        title: "Stored data",
        unit: byteUnit(""),
        lines: [["Stored", (point) => point.capacity?.storedBytes, "teal"]],
        summary: (points) => latest(points, "capacity", (point) => `${bytes(point.capacity.storedBytes)} on all disks`),
    },
    {
        title: "Disk space",
        unit: byteUnit(""),
        lines: [
            ["Used", (point) => point.capacity?.usedBytes, "teal"],
            ["Capacity", (point) => point.capacity?.totalBytes, "violet"],
        ],
        summary: (points) => latest(points, "capacity", (point) => `${bytes(freeOf(point))} free`),
    },
];

const figures = (points) =>
    table(
        "Figures",
        [
            ["Time", (point) => time(point.at), "text-nowrap"],
            ...[
                ["Requests", "requests", number],
                ["4xx", "clientErrors", number],
                ["5xx", "serverErrors", number],
                ["Median", "medianSeconds", milliseconds],
                ["99th", "p99Seconds", milliseconds],
                ["Written", "writtenBytes", bytes],
                ["Read", "readBytes", bytes],
            ].map(([title, name, format]) => [title, (point) => format(point[name]), "number"]),
            ["Stored", ({ capacity }) => (capacity ? bytes(capacity.storedBytes) : "–"), "number"],
            ["Free", (point) => (point.capacity ? bytes(freeOf(point)) : "–"), "number"],
        ],
        points.toReversed(),
    );

function showFigures(points) {
    const content = figures(points);
    // A longer dialog would open at its focused button, below the oldest rows.
    content.style.maxHeight = "60vh";
    dialog("History", content, { wide: true });
}

export function historyPart(initial, signal) {
    let last = PERIODS.has(initial) ? initial : "15m";
    let points = [];
    const charts = CHARTS.map((chart) => ({
        ...chart,
        area: plot(chart, signal),
        caption: h("span.small.text-body-secondary"),
    }));
    // The plots stay outside the region, so that a refresh does not take them from under the pointer.
    const source = region(
        async () => {
            const asked = last;
            const report = await admin("GET /status/history", { last }, { signal });
            if (asked !== last) return null;
            ({ points } = report);
            for (const chart of charts) {
                chart.caption.textContent = chart.summary(points);
                await chart.area.show(report);
            }
            const step =
                report.stepSeconds < 60
                    ? count(report.stepSeconds, "second")
                    : count(report.stepSeconds / 60, "minute");
            return h(
                "p.small.text-body-secondary",
                `The load of ${session.gateways.length > 1 ? "all gateways" : "this gateway"} and the capacity of the whole store, in steps of ${step}.`,
            );
        },
        { every: REFRESH, signal },
    );

    const mark = () =>
        choices.forEach((choice) => (choice.ariaPressed = choice.classList.toggle("active", choice.value === last)));
    const choices = [...PERIODS].map(([value, label]) =>
        button(
            label,
            () => {
                last = value;
                history.replaceState(history.state, "", href(["health", "overview"], { last }));
                mark();
                return source.refresh();
            },
            { small: true, value },
        ),
    );
    mark();
    return [
        h(
            ".actions.justify-content-between.mb-2",
            h("h2.h5.mb-0", "History"),
            actions(
                h(".btn-group", { role: "group", "aria-label": "Period" }, choices),
                button("Show as a table", () => showFigures(points), {
                    small: true,
                    icon: "table",
                    iconOnly: true,
                }),
            ),
        ),
        source,
        h(
            ".row.gx-3",
            charts.map((chart) =>
                h(".col-md-6", card(chart.title, chart.area, { flush: true, controls: chart.caption })),
            ),
        ),
    ];
}
