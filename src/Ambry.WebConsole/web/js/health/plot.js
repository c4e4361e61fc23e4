// A line plot over time. The library is large, so it loads with the first plot.
import { h } from "../kit/dom.js";
import { localInput } from "../kit/format.js";

const HEIGHT = 200;

/** For the light and the dark theme. */
const COLOURS = {
    teal: ["#0f766e", "#5fd8c8"],
    violet: ["#6d4fc2", "#b7a3f7"],
    red: ["#c22d3b", "#f28b94"],
    amber: ["#a86a00", "#f0bd5b"],
};

/** Adds an empty point where the server did not run, which breaks the line. One step can be missing by drift. */
const withGaps = ({ points, stepSeconds }) =>
    points.flatMap((point, i) =>
        i > 0 && new Date(point.at) - new Date(points[i - 1].at) > 2_000 * stepSeconds
            ? [{ at: point.at }, point]
            : [point],
    );

function figureOf({ lines, unit }, report, width) {
    const points = withGaps(report);
    const values = lines.map(([, valueOf]) =>
        points.map(valueOf).map((value) => (Number.isFinite(value) ? value : null)),
    );
    const highest = Math.max(0, ...values.flat());
    const [size, suffix] = unit(highest);
    const data = lines.map(([name, , colour], i) => {
        const color = COLOURS[colour][document.documentElement.dataset.bsTheme === "dark" ? 1 : 0];
        const y = values[i].map((value) => value && value / size);
        // A point without neighbours has no line.
        const marker = {
            color,
            opacity: 1,
            line: { width: 0 },
            size: y.map((_, at) => (y[at - 1] == null && y[at + 1] == null ? 6 : 0)),
        };
        const line = { color, width: 2, dash: i > 0 ? "dot" : "solid" };
        return {
            name,
            x: points.map((point) => localInput(point.at)),
            y,
            mode: "lines+markers",
            line,
            marker,
            cliponaxis: false,
        };
    });
    const style = getComputedStyle(document.body);
    const [text, border, background] = ["secondary-color", "border-color", "body-bg"].map((name) =>
        style.getPropertyValue(`--bs-${name}`),
    );
    const axis = { fixedrange: true, gridcolor: border, zerolinecolor: border, nticks: 5 };
    const isDays = new Date(report.to) - new Date(report.from) > 86_400_000;
    const layout = {
        width,
        height: HEIGHT,
        margin: { l: 84, r: 24, t: 32, b: 32, pad: 6 },
        paper_bgcolor: "transparent",
        plot_bgcolor: "transparent",
        font: { family: style.fontFamily, color: text },
        dragmode: false,
        hovermode: "x unified",
        hoverlabel: { bgcolor: background, bordercolor: border },
        legend: {
            orientation: "h",
            x: 1,
            xanchor: "right",
            y: 1,
            yanchor: "bottom",
            itemclick: false,
            itemdoubleclick: false,
        },
        xaxis: {
            ...axis,
            type: "date",
            range: [localInput(report.from), localInput(report.to)],
            showgrid: false,
            spikethickness: -1,
            tickformat: isDays ? "%a %-d" : "%H:%M",
            hoverformat: "%a %H:%M:%S",
        },
        yaxis: {
            ...axis,
            range: [0, (1.1 * highest) / size || 1],
            ticksuffix: suffix,
            hoverformat: ",.3~r",
            automargin: true,
        },
    };
    return { data, layout, config: { displayModeBar: false } };
}

/**
 * A chart has a `title`, `lines` as [name, value(point), colour], and `unit(highest)`, which returns [size, suffix].
 * `show(report)` of the result draws a history.
 */
export function plot(chart, signal) {
    const area = h(".overflow-hidden", {
        role: "img",
        "aria-label": `Plot of ${chart.title.toLowerCase()}`,
        style: `height: ${HEIGHT}px`,
    });
    let shown;
    const draw = () =>
        shown &&
        !signal.aborted &&
        area.clientWidth > 0 &&
        window.Plotly.react(area, figureOf(chart, shown, area.clientWidth));
    const sizes = new ResizeObserver(draw);
    sizes.observe(area);
    addEventListener("theme", draw, { signal });
    signal.addEventListener("abort", () => {
        sizes.disconnect();
        window.Plotly?.purge(area);
    });
    area.show = async (report) => {
        await import("../../lib/plotly.js");
        shown = report;
        await draw();
    };
    return area;
}
