// A plain nginx, which rewrites Host, serves an application at /, a public bucket at /daily/ and the console at /storage/.
import assert from "node:assert/strict";
import { credentials, endpoint } from "../../node/checks.mjs";
import { consoleUrl, enterKeys, isShort, newPage, pageErrors, see, signIn } from "../browser.mjs";
import { holdPorts, isNginxInstalled, startNginx } from "../servers.mjs";
import { allow, createBucket, createUser, policy, s3 } from "../store.mjs";

const Bucket = "daily";
const WORKER = `onfetch = (event) => event.respondWith(new Response("<body>from the worker", {
    headers: { "Content-Type": "text/html", "Cross-Origin-Opener-Policy": "same-origin" } }));`;

/** A public bucket would appear in the lists of other flows. */
async function published(step) {
    await s3.putBucketPolicy({
        Bucket,
        Policy: policy({ ...allow("s3:GetObject", `arn:aws:s3:::${Bucket}/*`), Principal: "*" }),
    });
    await step().finally(() => s3.deleteBucketPolicy({ Bucket }));
}

async function withNginx(host, flow) {
    const [port] = holdPorts(1);
    const proxy = await startNginx(`server { listen 127.0.0.1:${port};
        location / { return 200 "an application"; }
        location /daily/ { proxy_pass ${endpoint.origin}; }
        location /storage/ { proxy_pass ${consoleUrl}; } }`);
    try {
        await published(() => flow(`http://${host}:${port}`));
    } finally {
        proxy.kill();
    }
}

async function newTab(beside, url) {
    const tab = await beside.context().newPage();
    await tab.goto(url);
    return tab;
}

async function signInBeside(page, site) {
    const tab = await newTab(page, `${site}/storage/`);
    await enterKeys(tab, credentials);
    await see(tab, "Create bucket");
    return tab;
}

const tokenOf = (page) =>
    page.evaluate(async () => (await import(new URL("js/kit/api.js", location).href)).session.token);

/** All that a script of the console's origin can read without a window of the console. */
const readable = (page) =>
    page.evaluate(async () => {
        const query = `?id=${Object.values(localStorage)[0]}`;
        const headers = { "X-Console-Token": "none", "Sec-Fetch-Dest": "document" };
        const paths = ["", "api/session", `api/session${query}`, `api/resume${query}`];
        const answers = paths.map(async (path) =>
            (await fetch(`/storage/${path}`, { headers, cache: "force-cache" })).text(),
        );
        return JSON.stringify([await Promise.all(answers), localStorage, sessionStorage, document.cookie]);
    });

const originOf = async (beside, url) => (await newTab(beside, url)).evaluate(() => origin);

const flows = {
    async "a cookie from another port signs nobody in"() {
        await createBucket(Bucket);
        await s3.putObject({ Bucket, Key: "page", Body: "<!doctype html><body>stored", ContentType: "text/html" });
        await s3.putObject({ Bucket, Key: "served/worker.js", Body: WORKER, ContentType: "text/javascript" });
        const [{ name, value }] = await (await signIn(await createUser("author"))).context().cookies();
        const visitor = await newPage();
        await published(() => visitor.goto(`${endpoint}daily/page`));
        await visitor.evaluate((cookie) => (document.cookie = `${cookie}; path=/console`), `${name}=${value}`);
        await visitor.goto(consoleUrl);
        assert.match(await visitor.locator("h1").textContent(), /^Sign in/);
        await enterKeys(visitor, credentials);
        await see(visitor, "Create bucket");
    },
};

const proxied = {
    "behind nginx a stored page is sandboxed, and one from before the sign-in gets no token": () =>
        withNginx("127.0.0.1", async (site) => {
            const earlier = await newPage();
            await earlier.goto(`${site}/daily/page?earlier`);
            const token = await tokenOf(await signInBeside(earlier, site));
            assert.ok(!(await readable(earlier)).includes(token));
            assert.equal(await originOf(earlier, `${site}/daily/page`), "null");
            assert.equal(await originOf(earlier, `${endpoint}daily/page`), endpoint.origin);
            await see(await newTab(earlier, `${site}/storage/#/keys`), "Create key");
        }),

    "a stored service worker is removed, and its page cannot reach into the console's window": () =>
        withNginx("localhost", async (site) => {
            const earlier = await newPage();
            const register = (script) =>
                earlier.evaluate(async (url) => {
                    const { installing } = await navigator.serviceWorker.register(url);
                    await new Promise(
                        (done) => (installing.onstatechange = () => installing.state === "activated" && done()),
                    );
                }, script);
            await earlier.goto(`${site}/daily/page`);
            await register("served/worker.js");
            const served = await newTab(earlier, `${site}/daily/served/page`);
            await see(served, "from the worker");
            await signInBeside(earlier, site);
            const [opened] = await Promise.all([
                earlier.context().waitForEvent("page"),
                served.evaluate(() => {
                    const [id] = Object.values(localStorage);
                    window.target = open(id ? `/storage/api/resume?id=${id}` : "/storage/");
                }),
            ]);
            await see(opened, "Create bucket");
            assert.equal(await served.evaluate(() => window.target.closed), true);
            assert.deepEqual(await earlier.evaluate(() => navigator.serviceWorker.getRegistrations()), []);
            await assert.rejects(register("served/worker.js?again"), /403/);
            pageErrors.length = 0;
        }),

    "without TLS a tab behind nginx keeps its own token": () =>
        withNginx("intranet.test", async (site) => {
            const earlier = await newPage();
            await earlier.goto(`${site}/daily/page?earlier`);
            const first = await signInBeside(earlier, site);
            assert.equal(await originOf(earlier, `${site}/daily/page`), "null");
            assert.ok(!(await readable(earlier)).includes(await tokenOf(first)));
            await signInBeside(earlier, site);
            await first.reload();
            await see(first, "Create bucket");
        }),
};

const hasNginx = !isShort && isNginxInstalled();
if (!isShort && !hasNginx) console.log("skip nginx is not installed: see compat-tests/README.md");
export default { ...flows, ...(hasNginx && proxied) };
