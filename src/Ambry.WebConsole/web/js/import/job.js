// The progress and the findings of an import's job.
import { cancelDialog, mayCancel, stateOf } from "../health/jobs.js";
import { admin } from "../kit/api.js";
import { button } from "../kit/controls.js";
import { dialog } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note, report } from "../kit/feedback.js";
import { bytes, count, duration, number, time } from "../kit/format.js";
import { card, empty, facts, meter } from "../kit/layout.js";

const KINDS = ["import", "import plan", "import finish", "import free", "import confirm"];
const PROBLEM = "problem: ";

/** Returns the job with this id, or else the newest running one, or else the last one. */
export async function findJob(id, signal) {
    const jobs = (await admin("GET /jobs/all", {}, { signal })).jobs.filter((job) => KINDS.includes(job.kind));
    const job = jobs.find((one) => one.id === id) ?? jobs.find((one) => one.state === "running") ?? jobs[0];
    return job && admin("GET /jobs", { id: job.id }, { signal });
}

/** Small objects cost time by their number and large ones by their size, so a copy's progress is the mean of both. */
function fractionOf({ kind, counters }) {
    const share = (done, total) => (counters[total] > 0 ? (counters[done] ?? 0) / counters[total] : 0);
    if (kind === "import finish") return share("versions compared", "versions");
    const versions = share("versions done", "versions");
    return counters.bytes > 0 ? (versions + share("bytes done", "bytes")) / 2 : versions;
}

function summary(job) {
    const { counters } = job;
    const isRunning = job.state === "running";
    const shown = (name, format) => (name in counters ? format(counters[name]) : null);
    const amount = (size) => (versions) => `${count(versions, "version")}, ${bytes(counters[size] ?? 0)}`;
    return [
        job.kind === "import" && counters.fallback === 1 && note("success", "Clients can switch to this store now."),
        isRunning &&
            !["import plan", "import free", "import confirm"].includes(job.kind) &&
            h(".mb-3", meter("Progress", fractionOf(job))),
        facts([
            ["Kind", job.kind],
            ["State", stateOf(job)],
            ["Result", job.line && userText(job.line)],
            ["Time left", isRunning && shown("seconds left", duration)],
            ["Found", shown("versions", amount("bytes"))],
            ["Done", shown("versions done", amount("bytes done"))],
            ["Copied", shown("versions copied", (value) => count(value, "version"))],
            ["Compared", shown("versions compared", (value) => count(value, "version"))],
            ["Freed", shown("versions freed", amount("bytes freed"))],
            ["Problems", shown("problems", number)],
            ["Waived", shown("waived", number)],
            ["Left out", shown("left out", number)],
            ["Unchecked", shown("versions unchecked", (value) => count(value, "version"))],
            ["Changes kept", shown("changes kept", number)],
            ["Started", time(job.startedAt)],
            ["Ended", job.endedAt && time(job.endedAt)],
            ["Id", h("code", job.id)],
        ]),
    ];
}

const linesCard = (title, lines, total, classes) =>
    lines.length > 0 &&
    card(
        title,
        h(
            "ul.list-group.list-group-flush",
            lines.map((line) => h("li.list-group-item", { class: classes }, userText(line))),
        ),
        { flush: true, controls: total > lines.length && `The first ${number(lines.length)} of ${number(total)}` },
    );

export function jobCards(job, refresh) {
    if (!job) return card("Job", empty("file-import", "No import has run lately."), { flush: true });
    const problems = job.findings.filter((line) => line.startsWith(PROBLEM)).map((line) => line.slice(PROBLEM.length));
    const notes = job.findings.filter((line) => !line.startsWith(PROBLEM));
    const problemCount = Math.max(job.counters.problems ?? 0, problems.length);
    const cancel = () => void dialog(...cancelDialog(job)).then(refresh, report);
    return [
        card("Job", summary(job), {
            controls: mayCancel(job) && button("Cancel job", cancel, { kind: "warn", small: true }),
        }),
        linesCard("Problems", problems, problemCount, "list-group-item-danger"),
        linesCard("Notes", notes, job.findingCount - problemCount),
    ];
}
