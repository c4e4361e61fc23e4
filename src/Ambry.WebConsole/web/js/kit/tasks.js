// Long work with progress and cancel. It goes on while the user visits other pages.
import { button } from "./controls.js";
import { fill, h, userText } from "./dom.js";
import { closeButton } from "./feedback.js";
import { count } from "./format.js";
import { meter } from "./layout.js";

const FAILURES_SHOWN = 20;
const running = new Set();
let lastOffer;

addEventListener("beforeunload", (event) => running.size > 0 && event.preventDefault());

export function cancelTasks() {
    running.forEach((stop) => stop.abort());
    document.getElementById("tasks").replaceChildren();
}

/**
 * Runs work({ signal, progress(text, fraction), fail(name, fault) }), which returns a sentence about its result. The
 * promise never rejects: it resolves with whether everything succeeded. The work may call offer(label, action) for a
 * button beside its result, and remark(content) for a line that stays until the user dismisses it.
 */
export async function runTask(title, work) {
    const stop = new AbortController();
    const [status, bar, faults, remarks] = [
        h(".text-body-secondary", "Starting…"),
        h(".mt-1"),
        h("ul.text-danger-emphasis.ps-3.mb-0"),
        h("ul.ps-3.mb-0"),
    ];
    const [control, outcome] = [
        h(
            "div",
            button("Cancel", () => stop.abort(), { small: true }),
        ),
        h("div", { role: "status" }),
    ];
    const element = h(
        ".toast.show",
        h(
            ".toast-body",
            h(".d-flex.gap-2.justify-content-between", h("strong", title), control),
            status,
            bar,
            outcome,
            faults,
            remarks,
        ),
    );
    let [failures, offered] = [0, null];
    const offer = (label, action) => {
        const run = () => {
            element.remove();
            return action();
        };
        offered = button(label, run, { small: true, class: "mt-2" });
    };
    const progress = (text, fraction) => {
        status.textContent = text;
        fill(bar, fraction >= 0 && meter("Progress", fraction));
    };
    const fail = (name, fault) => {
        if (!stop.signal.aborted && ++failures <= FAILURES_SHOWN)
            faults.append(h("li", name && [userText(name), ": "], userText(fault.message)));
    };

    const remark = (content) => remarks.append(h("li.mt-1", content));

    document.getElementById("tasks").append(element);
    running.add(stop);
    const result = await work({ signal: stop.signal, progress, fail, offer, remark }).catch((fault) => fail("", fault));
    running.delete(stop);
    outcome.textContent = [
        stop.signal.aborted && "Cancelled.",
        result,
        failures > 0 && `${count(failures, "failure")}:`,
    ]
        .filter(Boolean)
        .join(" ");
    bar.remove();
    if (offered) {
        // Offers stay long, so a pile of them would cover the page.
        lastOffer?.remove();
        lastOffer = failures === 0 ? element : null;
        faults.after(offered);
    }
    if (result) status.remove();
    fill(
        control,
        closeButton(() => element.remove(), "Dismiss"),
    );
    if (failures === 0 && !remarks.firstChild) setTimeout(() => element.remove(), offered ? 15_000 : 6_000);
    return failures === 0 && !stop.signal.aborted;
}

/** Calls work(item) for `width` items at a time. After a failure it starts no more, and waits for the rest. */
export async function inParallel(items, width, work) {
    const queue = (async function* () {
        yield* items;
    })();
    const lanes = await Promise.allSettled(
        Array.from({ length: width }, async () => {
            for await (const item of queue) await work(item);
        }),
    );
    const failed = lanes.find((lane) => lane.status === "rejected");
    if (failed) throw failed.reason;
}
