import { admin } from "../kit/api.js";
import { userText } from "../kit/dom.js";
import { ago, number } from "../kit/format.js";
import { badge, card, region, table } from "../kit/layout.js";
import { detail, REFRESH, when } from "./parts.js";

function stateOf(worker) {
    if (worker.isFailing) return badge("failing", "danger");
    return worker.runningSince ? badge("running", "info") : badge("idle");
}

export const workersTable = (workers) =>
    table(
        "Workers",
        [
            [
                "Worker",
                (worker) => [
                    userText(worker.name),
                    detail(worker.lastError && `Failed ${ago(worker.lastErrorAt)}: ${worker.lastError}`),
                ],
                "w-50",
            ],
            ["State", stateOf],
            ["Last run", (worker) => (worker.lastRunAt ? when(worker.lastRunAt) : "–"), "wide-only"],
            ["Backlog", (worker) => (worker.backlog == null ? "–" : number(worker.backlog)), "number"],
            ["Failures", (worker) => number(worker.failures), "number wide-only"],
        ],
        workers.toSorted((one, other) => other.isFailing - one.isFailing),
    );

export const workersPage = (signal) =>
    card(
        "Background workers",
        region(async () => workersTable((await admin("GET /workers", {}, { signal })).workers), {
            every: REFRESH,
            signal,
        }),
        { flush: true },
    );
