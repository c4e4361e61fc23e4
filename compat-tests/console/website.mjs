// The checks of the suite `website`: one site that is purged by URL, and one under its own host name, purged by key.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { run } from "../node/checks.mjs";
import { browser, card, checkPages, click, inspect, newPage, see, signIn, submit, visit } from "./browser.mjs";
import { allow, policy, s3 } from "./store.mjs";

const { COMPAT_AMBRYCTL, COMPAT_ADMIN_PORT, VARNISH_PORT } = process.env;
const admin = `127.0.0.1:${COMPAT_ADMIN_PORT}`;
const cache = `endpoint=http://127.0.0.1:${VARNISH_PORT}`;
const ODD = "a (1)+é.html";
const ctl = (...words) =>
    execFileSync(COMPAT_AMBRYCTL, [...words, "--admin", admin], {
        encoding: "utf8",
        stdio: "pipe",
    });
const write = (Bucket, Key, text, more = "") =>
    s3.putObject({ Bucket, Key, Body: `<h1>${text}</h1>${more}`, ContentType: "text/html" });
const page = await newPage();

async function publish(Bucket) {
    await s3.createBucket({ Bucket });
    await s3.putBucketPolicy({
        Bucket,
        Policy: policy({ ...allow("s3:GetObject", `arn:aws:s3:::${Bucket}/*`), Principal: "*" }),
    });
    await s3.putBucketWebsite({
        Bucket,
        WebsiteConfiguration: { IndexDocument: { Suffix: "index.html" }, ErrorDocument: { Key: "error.html" } },
    });
    await s3.putObject({ Bucket, Key: "site.css", Body: "h1 { color: rgb(1, 2, 3) }", ContentType: "text/css" });
    await write(Bucket, "index.html", "home 1", '<link rel="stylesheet" href="site.css"><a href="docs">Docs</a>');
    await write(Bucket, "docs/index.html", "docs 1");
    await write(Bucket, ODD, "odd 1");
    await write(Bucket, "error.html", "sorry");
    ctl("cache", "set", "--bucket", Bucket, "max-age=0, s-maxage=3600");
}

/** Returns the heading, and whether Varnish had the page. */
async function open(url) {
    const response = await page.goto(url);
    return `${await page.locator("h1").textContent()}, ${await response.headerValue("x-cache")}`;
}

async function changes(url, before, change, after) {
    await open(url);
    assert.equal(await open(url), `${before}, hit`);
    await change();
    const start = performance.now();
    while (!(await open(url)).startsWith(after)) {
        assert.ok(performance.now() - start < 120_000, `${url} did not show "${after}" after two minutes`);
        await pause(20);
    }
    const elapsed = Math.round(performance.now() - start);
    console.log(`    ${after} after ${elapsed} ms`);
}

function checksOf(by, Bucket, host, ...settings) {
    const site = `http://${host}:${VARNISH_PORT}/`;
    return [
        [
            `${host} is served through Varnish, and stays stale without a target`,
            async () => {
                await publish(Bucket);
                assert.equal(await open(site), "home 1, miss");
                assert.equal(await page.locator("h1").evaluate((h1) => getComputedStyle(h1).color), "rgb(1, 2, 3)");
                await page.getByRole("link").click();
                await page.waitForURL(`${site}docs/`);
                await write(Bucket, "docs/index.html", "unseen");
                assert.equal(await open(`${site}docs/`), "docs 1, hit");
            },
        ],
        [
            `a purge by ${by} shows overwrites and deletions, and spares other pages`,
            async () => {
                ctl("target", "add", by, "purge", cache, `buckets=${Bucket}`, `by=${by}`, ...settings);
                ctl("target", "test", by);
                // A gateway looks for new targets once a second.
                await pause(1000);
                await changes(`${site}docs/`, "docs 1", () => write(Bucket, "docs/index.html", "docs 2"), "docs 2");
                await changes(site + ODD, "odd 1", () => write(Bucket, ODD, "odd 2"), "odd 2");
                await changes(site + ODD, "odd 2", () => s3.deleteObject({ Bucket, Key: ODD }), "sorry");
                await changes(site, "home 1", () => write(Bucket, "index.html", "home 2"), "home 2");
                assert.equal(await open(`${site}docs/`), "docs 2, hit");
            },
        ],
    ];
}

/** Routes by the path, which it first takes back from a fragment. */
const ROUTER = `
    if (location.hash.startsWith("#!/")) history.replaceState(null, "", location.hash.slice(2));
    const show = () => (document.querySelector("h1").textContent = "at " + decodeURI(location.pathname));
    document.querySelector("button").onclick = () => show(history.pushState(null, "", "/orders/7/"));
    onpopstate = show;
    show();`;

/** The policy is that of AWS's tutorial: everybody may read, and nobody may list. */
async function runsApplication(Bucket, configuration, status) {
    const site = `http://${Bucket}.web.test:${VARNISH_PORT}`;
    const shows = (path) => page.getByRole("heading", { name: `at ${path}`, exact: true }).waitFor();
    await publish(Bucket);
    await write(Bucket, "index.html", "loading", '<button>Order</button><script type="module" src="/app.js"></script>');
    await s3.putObject({ Bucket, Key: "app.js", Body: ROUTER, ContentType: "text/javascript" });
    const WebsiteConfiguration = { IndexDocument: { Suffix: "index.html" }, ...configuration };
    await s3.putBucketWebsite({ Bucket, WebsiteConfiguration });

    assert.equal((await page.goto(`${site}/users/zoé b`)).status(), status);
    await shows("/users/zoé b");
    await page.getByRole("button").click();
    assert.equal((await page.reload()).status(), status);
    await shows("/orders/7/");
    assert.equal((await page.goto(site)).status(), 200);
    await shows("/");
}

const TO_FRAGMENT = {
    Condition: { HttpErrorCodeReturnedEquals: "404" },
    Redirect: { HostName: `by-rule.web.test:${VARNISH_PORT}`, ReplaceKeyPrefixWith: "#!/" },
};

async function purgesBucket() {
    const headers = { "Surrogate-Key": "bucket/www.key.test" };
    assert.equal((await fetch(`http://127.0.0.1:${VARNISH_PORT}/`, { method: "PURGE", headers })).status, 200);
    assert.equal(await open(`http://www.key.test:${VARNISH_PORT}/docs/`), "docs 2, miss");
    assert.equal(await open(`http://by-url.web.test:${VARNISH_PORT}/docs/`), "docs 2, hit");
}

function refusesSettings() {
    const add = (...settings) => ctl("target", "add", "bad", "purge", ...settings);
    assert.throws(() => add(`${cache}/path`, "buckets=*"), /endpoint must have no path/);
    assert.throws(() => add(cache, "buckets=a/b"), /buckets must be names/);
    assert.throws(() => add(cache, "buckets=*", "hosts=a.test/b"), /hosts must be/);
    assert.throws(() => ctl("cache", "set", "--bucket", "by-url", "max-age=soon"), /must be a Cache-Control/);
}

async function editsInConsole() {
    const own = await signIn();
    await visit(own, "buckets/by-url/settings");
    await click(card(own, "Cache defaults"), "Add default");
    await submit(own, "Save", { Prefix: "<b>/", "Cache-Control": "max-age=7" });
    await see(card(own, "Cache defaults"), "<b>/");
    await inspect(own, "website");
    assert.match(await open(await card(own, "Website").getByRole("link").getAttribute("href")), /^home 2/);
    assert.match(ctl("cache", "list", "--bucket", "by-url"), /<b>\/\* {2}max-age=7/);
    ctl("cache", "remove", "--bucket", "by-url", "--prefix", "<b>/");
    assert.doesNotMatch(ctl("cache", "list", "--bucket", "by-url"), /max-age=7/);
    await click(card(own, "Website"), "Edit");
    await submit(own, "Save", { "Error document": "404.html" });
    assert.equal((await s3.getBucketWebsite({ Bucket: "by-url" })).ErrorDocument.Key, "404.html");
}

/** Varnish stands for a server that is not Cloudflare's API. */
async function addsCdnInConsole() {
    const own = await signIn();
    await visit(own, "targets");
    await click(own, "Add target");
    const settings = { buckets: "unused", zone_id: "1", api_token: "hidden-token", hosts: "a.test" };
    await submit(own, "Save", { Name: "cdn", Type: "cloudflare", endpoint: cache.split("=")[1], ...settings });
    const row = card(own, "Defined targets").getByRole("listitem").filter({ hasText: "cloudflare" });
    await see(row, "api_token = (secret)");
    await see(row, "Send test purge");
    await see(row, "endpoint = http://127.0.0.1");
    assert.throws(() => ctl("target", "test", "cdn"), /no confirmation/);
}

await run([
    ...checksOf("url", "by-url", "by-url.web.test", `hosts={bucket}.web.test:${VARNISH_PORT}`),
    ...checksOf("key", "www.key.test", "www.key.test"),
    ["a bucket's key purges that bucket alone", purgesBucket],
    [
        "a single-page application gets its deep links as the error document",
        () => runsApplication("by-error", { ErrorDocument: { Key: "index.html" } }, 404),
    ],
    [
        "a single-page application gets its deep links by a routing rule",
        () => runsApplication("by-rule", { RoutingRules: [TO_FRAGMENT] }, 200),
    ],
    ["bad settings are refused", refusesSettings],
    ["the console edits the website and its cache defaults", () => checkPages("website", editsInConsole)],
    ["the console adds a CDN's target", () => checkPages("cdn", addsCdnInConsole)],
]);
await browser.close();
