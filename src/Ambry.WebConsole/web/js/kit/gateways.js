// Each gateway has its own requests, jobs and history. These functions ask all, and name those that do not answer.
import { admin, session } from "./api.js";
import { fill, h, userText } from "./dom.js";

const SUMS = ["requests", "clientErrors", "serverErrors", "writtenBytes", "readBytes"];

/** The causes, by gateway. */
const silent = new Map();

/** The frame shows it below the heading of every page. */
export const silenceNote = h(".alert.alert-warning", { role: "status", hidden: true });

function drawSilence() {
    silenceNote.hidden = silent.size === 0;
    const line = ([name, cause]) => h("li", userText(cause.startsWith(name) ? cause : `${name}: ${cause}`));
    fill(
        silenceNote,
        silent.size > 0 && ["This page lacks the part of these gateways:", h("ul.mb-0", [...silent].map(line))],
    );
}

export function forgetSilence() {
    silent.clear();
    drawSilence();
}

/** Null stands for the gateway that receives the request. */
export const allGateways = () => (session.gateways.length > 0 ? session.gateways : [null]);

/** Returns the answers of ask(gateway), each with its `gateway`. It fails only if none has one. */
export async function askEach(ask, gateways = allGateways()) {
    const results = await Promise.allSettled(gateways.map(async (gateway) => ({ ...(await ask(gateway)), gateway })));
    const faults = results.map(({ reason }) => reason).filter(Boolean);
    const own = faults.find((fault) => [undefined, 400, 401].includes(fault.status));
    if (own) throw own;
    const before = `${[...silent]}`;
    for (const [i, { reason }] of results.entries()) {
        if (reason && gateways[i]) silent.set(gateways[i], reason.message);
        else silent.delete(gateways[i]);
    }
    if (before !== `${[...silent]}`) drawSilence();
    if (faults.length === allGateways().length) throw faults[0];
    return results.map(({ value }) => value).filter(Boolean);
}

/** Joins one list of all answers, and gives each item its `gateway`. */
export const itemsOf = (answers, list) =>
    answers.flatMap(({ [list]: items, gateway }) => items.map((item) => ({ ...item, gateway })));

const fromAll = (combine) => async (route, values, options) =>
    combine(await askEach((gateway) => admin(route, { ...values, gateway }, options)));

/** A job is absent only if every gateway says so. */
const fromAny = (route, values, options) =>
    Promise.any(session.gateways.map((gateway) => admin(route, { ...values, gateway }, options))).catch(({ errors }) =>
        Promise.reject(errors.find((fault) => fault.status !== 404) ?? errors[0]),
    );

/** Rates add up. Percentiles do not, so the slowest gateway's are shown. */
function addPoints(points) {
    const highest = (name) =>
        points.reduce((most, point) => (most == null || point[name] > most ? point[name] : most), null);
    const seconds = highest("seconds");
    const sum = (name) =>
        Math.round(points.reduce((all, one) => all + (one.seconds ? (one[name] * seconds) / one.seconds : 0), 0));
    return {
        ...points[0],
        ...Object.fromEntries(SUMS.map((name) => [name, sum(name)])),
        seconds,
        medianSeconds: highest("medianSeconds"),
        p99Seconds: highest("p99Seconds"),
    };
}

/** The operations that admin() answers for all gateways together. */
export const COMBINED = {
    "GET /jobs": fromAny,
    "DELETE /jobs/{id}": fromAny,
    "GET /jobs/all": fromAll((answers) => ({
        jobs: itemsOf(answers, "jobs").sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt)),
    })),
    "GET /workers": fromAll((answers) => ({
        workers: itemsOf(answers, "workers").map((one) => ({ ...one, name: `${one.name} on ${one.gateway}` })),
    })),
    "GET /status/history": fromAll((answers) => {
        const steps = Map.groupBy(itemsOf(answers, "points"), (point) => Date.parse(point.at));
        return { ...answers[0], points: [...steps].sort(([a], [b]) => a - b).map(([, points]) => addPoints(points)) };
    }),
};
