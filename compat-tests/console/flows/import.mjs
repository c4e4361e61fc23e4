import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { md5, uniqueBucket } from "../../node/checks.mjs";
import { card, click, fillIn, follow, inspect, see, signIn, submit, visit } from "../browser.mjs";
import { allow, createUser, HOSTILE, keysOf, s3, textOf } from "../store.mjs";

const KEYS = { "Access key": "source-key", "Secret key": "source-secret" };
const MODIFIED = new Date("2024-05-06T07:08:09Z");

const tag = (name, ...content) => `<${name}>${content.flat().join("")}</${name}>`;
const etagOf = (text) => `"${md5(text)}"`;

function listing({ Bucket, objects }, query) {
    const isEncoded = query.get("encoding-type") === "url";
    const keys = Object.keys(objects)
        .filter((key) => key.startsWith(query.get("prefix") ?? "") && key > (query.get("start-after") ?? ""))
        .sort();
    const entry = (key) =>
        tag(
            "Contents",
            tag("Key", isEncoded ? encodeURIComponent(key) : key.replace(/[<>&]/g, (one) => `&#${one.charCodeAt(0)};`)),
            tag("LastModified", MODIFIED.toISOString()),
            tag("ETag", etagOf(objects[key])),
            tag("Size", objects[key].length),
            tag("StorageClass", "STANDARD"),
        );
    const head = [tag("Name", Bucket), tag("KeyCount", keys.length), tag("IsTruncated", false)];
    return tag("ListBucketResult", head, isEncoded ? tag("EncodingType", "url") : "", keys.map(entry));
}

/** An S3 store with one bucket. The key HOSTILE is archived, and a download waits for `source.gate`. */
async function answer(source, request, response) {
    const { pathname, searchParams: query } = new URL(request.url, "http://127.0.0.1");
    const [, bucket, key = ""] = pathname.split("/").map(decodeURIComponent);
    const send = (status, body, headers = { "Content-Type": "application/xml" }) =>
        response.writeHead(status, { ...headers, "Content-Length": Buffer.byteLength(body) }).end(body);
    const refuse = (status, code) => send(status, tag("Error", tag("Code", code), tag("Message", code)));
    if (!request.headers.authorization?.includes(`=${KEYS["Access key"]}/`)) return refuse(403, "InvalidAccessKeyId");
    if (!bucket) {
        const entry = tag("Bucket", tag("Name", source.Bucket), tag("CreationDate", MODIFIED.toISOString()));
        return send(200, tag("ListAllMyBucketsResult", tag("Buckets", entry)));
    }
    if (bucket === source.Bucket && query.has("list-type")) return send(200, listing(source, query));
    if (bucket !== source.Bucket || !key || query.size > 0) return refuse(501, "NotImplemented");
    if (key === HOSTILE) return refuse(403, "InvalidObjectState");
    const text = source.objects[key];
    if (text === undefined) return refuse(404, "NoSuchKey");
    if (request.method === "GET") await source.gate;
    return send(200, text, {
        "Content-Type": "text/plain",
        ETag: etagOf(text),
        "Last-Modified": MODIFIED.toUTCString(),
    });
}

/** Ends an import that a failed flow has left. */
async function discard(name) {
    const { admin } = await import(new URL("js/kit/api.js", location).href);
    const left = (await admin("GET /imports")).imports.find((one) => one.name === name);
    if (!left) return;
    const ended = ({ id }) => admin("GET /jobs", { id, wait: "20s" });
    if (left.job?.state === "running")
        await Promise.allSettled([admin("DELETE /jobs/{id}", { id: left.job.id }), ended(left.job)]);
    await ended(await admin("POST /imports/{name}/finish", { name, force: true }));
}

/** Gives the flow the Import page and a source of its own, whose address and keys are in the form. */
const withSource = (objects, flow) => async (page) => {
    const source = { Bucket: uniqueBucket("import"), objects };
    const server = createServer((request, response) => answer(source, request, response)).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    source.name = `127.0.0.1-${port}`;
    source.row = card(page, "Incomplete imports").getByRole("listitem").filter({ hasText: source.name });
    try {
        await visit(page, "import");
        await fillIn(card(page, "Source"), { "Address or folder": `http://127.0.0.1:${port}`, ...KEYS });
        await flow(page, source);
    } finally {
        await page.evaluate(discard, source.name).finally(() => server.close().closeAllConnections());
    }
};

const reaches = (page, state) => card(page, "Job").locator(".badge", { hasText: state }).waitFor();

/** Waits until the page shows the job that the step starts, in this state. Returns the request. */
async function runJob(page, step, state) {
    const [response] = await Promise.all([page.waitForResponse((one) => one.request().method() === "POST"), step()]);
    assert.equal(response.status(), 202, await response.text());
    await see(card(page, "Job"), (await response.json()).id);
    await reaches(page, state);
    return response.request();
}

export default {
    "a wrong key is refused, a plan changes nothing, and an import copies": withSource(
        { first: "one", second: "two" },
        async (page, { Bucket, row }) => {
            const form = card(page, "Source");
            await fillIn(form, { "Access key": "wrong" });
            await click(form, "Start");
            await form.getByRole("alert").waitFor();
            await form.getByText("More options").click();
            await fillIn(form, { ...KEYS, Buckets: `${Bucket}, `, Bandwidth: "50MiB", "Verify content": true });
            await fillIn(form, { "Tags that the source denies": true });
            await runJob(page, () => click(form, "Show the plan"), "done");
            await see(card(page, "Job"), "2 versions, 6 B");
            await assert.rejects(s3.headBucket({ Bucket }), { name: "NotFound" });
            await inspect(page, "import-plan");

            const request = await runJob(page, () => click(form, "Start"), "done");
            const { buckets, bandwidth, verifyContent, waive } = request.postDataJSON();
            assert.deepEqual([buckets, bandwidth, verifyContent, waive], [[Bucket], "50MiB", true, ["tags"]]);
            assert.equal(await textOf(Bucket, "second"), "two");
            await row.waitFor({ state: "detached" });
            const kept = await page.evaluate(() => JSON.stringify([location.href, localStorage, sessionStorage]));
            assert.ok(!`${kept} ${request.url()}`.includes(KEYS["Secret key"]));
            assert.equal(await form.getByLabel("Secret key").inputValue(), "");
        },
    ),

    "a problem stays text, and only a forced finish ends its import": withSource(
        { [HOSTILE]: "archived", plain: "text" },
        async (page, { Bucket, name, row }) => {
            await runJob(page, () => click(page, "Start"), "found problems");
            await see(card(page, "Problems"), HOSTILE);
            assert.equal(await page.locator("main img").count(), 0);
            await see(row, "found problems");
            await see(row, "1 problem, 0 waived");
            await inspect(page, "import-problems");
            await runJob(page, () => click(row, "Finish"), "found problems");
            await click(row, "Force finish");
            await inspect(page, "import-force");
            await submit(page, "Force finish", { [`Type ${name} to confirm`]: name });
            await row.waitFor({ state: "detached" });
            assert.deepEqual(await keysOf(Bucket), ["plain"]);
        },
    ),

    "an import with fall-back is cancelled, started again and finished": withSource(
        { first: "one", second: "two" },
        async (page, source) => {
            let open;
            source.gate = new Promise((resolve) => (open = resolve));
            await fillIn(page, { "Fall back to the source": true });
            await runJob(page, () => click(page, "Start"), "running");
            await see(card(page, "Job"), "Clients can switch");
            await page.getByRole("progressbar", { name: "Progress" }).waitFor({ state: "attached" });
            await see(source.row, "Falls back to the source");
            await inspect(page, "import-running");
            await click(page, "Cancel job");
            await submit(page, "Cancel job");
            await reaches(page, "cancelled");
            open();
            assert.equal(await textOf(source.Bucket, "first"), "one");

            await fillIn(page, KEYS);
            await runJob(page, () => click(page, "Start"), "done");
            await runJob(page, () => click(source.row, "Finish"), "done");
            await source.row.waitFor({ state: "detached" });
            assert.equal(await textOf(source.Bucket, "second"), "two");
        },
    ),

    async "a watcher is offered no form, and a user without rights no Import"() {
        const watcher = await signIn(await createUser("import-watcher", allow("ambry:List*")));
        await follow(watcher, "Import");
        await see(card(watcher, "Job"), "import finish");
        assert.equal(await watcher.getByRole("main").getByRole("button").count(), 0);
        const other = await signIn(await createUser("import-outsider", allow("s3:*")));
        assert.equal(await other.getByRole("link", { name: "Import", exact: true }).count(), 0);
    },

    async "the differences from MinIO stay text, and the move is confirmed"(page) {
        const isList = (url) => url.pathname.endsWith("/imports");
        await page.route(isList, (route) => route.fulfill({ json: { imports: [], unconfirmed: [HOSTILE] } }));
        await visit(page, "import");
        await see(card(page, "Differences from MinIO"), HOSTILE);
        await inspect(page, "import-differences");
        await click(page, "Confirm the move");
        await runJob(page, () => submit(page, "Confirm", { "Type confirm to confirm": "confirm" }), "done");
        await page.unroute(isList);
    },
};
