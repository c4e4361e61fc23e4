// Calls to the server. A refusal throws an ApiError with the server's own sentence.
import { COMBINED } from "./gateways.js";
import { parseXml } from "./xml.js";

/** The signed-in user, kept only in memory. */
export let session = {};
export const setSession = (value) => (session = value);

export class ApiError extends Error {
    constructor(status, message, code) {
        super(message);
        Object.assign(this, { status, code });
    }
}

const BY_STATUS = {
    0: "The server does not answer. Check your connection and try again.",
    403: "Access is denied.",
    404: "It does not exist.",
    413: "A proxy in front of the console refuses bodies of this size. Raise its limit.",
};

export function toError(status, text = "") {
    if (status === 401) dispatchEvent(new Event("signed-out"));
    if (text.startsWith('{"Code":')) {
        const { Code, Message } = JSON.parse(text);
        return new ApiError(status, Message, Code);
    }
    const document = text.trimStart().startsWith("<") && (parseXml(text) ?? {});
    const error = document.Error ?? document.ErrorResponse?.Error;
    const message = document ? [error?.Message, error?.Detail].filter(Boolean).join(": ") : text.trim();
    return new ApiError(status, message || BY_STATUS[status] || `The server answered ${status}.`, error?.Code);
}

/** Leaves out null values, and repeats the name for an array. */
export function withQuery(path, query = {}) {
    const pairs = Object.entries(query).flatMap(([name, value]) => [value ?? []].flat().map((one) => [name, one]));
    return pairs.length > 0 ? `${path}?${new URLSearchParams(pairs)}` : path;
}

export const tokenHeader = () => ({ "X-Console-Token": session.token ?? "none" });

/** A URL that the browser itself loads. */
export const directUrl = (path, query, proof = session.token) =>
    withQuery(`api/${path}`, { ...query, "console-token": proof });

export async function send(method, path, { query, headers, body, signal } = {}) {
    const request = new Request(withQuery(`api/${path}`, query), {
        method,
        body,
        signal,
        headers: { ...headers, ...tokenHeader() },
    });
    const response = await fetch(request).catch((fault) => Promise.reject(signal?.aborted ? fault : toError(0)));
    if (!response.ok) throw toError(response.status, await response.text());
    return response;
}

/** Sends the body as JSON, and returns the answer's JSON or text. */
export async function call(method, path, { body, ...options } = {}) {
    const response = await send(method, path, { ...options, body: JSON.stringify(body) });
    return response.headers.get("Content-Type")?.includes("json") ? response.json() : (await response.text()).trim();
}

/** admin("DELETE /jobs/{id}", { id }). The values that the route does not name go into the query. */
export function admin(route, values = {}, options = {}) {
    if (session.gateways?.length > 0 && !values.gateway && COMBINED[route])
        return COMBINED[route](route, values, options);
    const [method, template] = route.split(" ");
    const query = { ...values };
    const path = template.replace(/\{(\w+)\}/g, (_, name) => {
        delete query[name];
        return encodeURIComponent(values[name]);
    });
    return call(method, `admin${path}`, { ...options, query });
}

export const mayAdmin = (route) => session.operations.includes(route);

/** minio("PUT set-user-status", { accessKey, status }) makes a call of MinIO's admin API. */
export async function minio(route, query, body) {
    const [method, path] = route.split(" ");
    return (await call(method, `minio/${path}`, { query, body })) || undefined;
}

/** The action has no "admin:". `isOwn` asks about the caller's own service accounts. */
export const mayMinio = (action, isOwn) => (isOwn ? session.ownActions : session.minioActions).includes(action);

/** Returns the content of the action's result element. */
export async function iam(action, parameters = {}) {
    const body = withQuery("", { Action: action, Version: "2010-05-08", ...parameters }).slice(1);
    const response = await send("POST", "iam", { body });
    return parseXml(await response.text())[`${action}Response`][`${action}Result`] || {};
}

/** allowed({ write: ["s3:PutObject", "bucket/key"] }) returns { write: true }. A third item is a listing's prefix. */
export async function allowed(questions) {
    const body = Object.values(questions).map(([action, resource = "*", prefix]) => ({ action, resource, prefix }));
    const answers = await call("POST", "allowed", { body });
    return Object.fromEntries(Object.keys(questions).map((name, i) => [name, answers[i]]));
}

/** For catch(): turns a refusal with one of these statuses into null. */
export const orNull =
    (...statuses) =>
    (fault) =>
        statuses.includes(fault.status) ? null : Promise.reject(fault);
