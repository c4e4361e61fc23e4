import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { content, credentials, endpoint, MIB } from "../../node/checks.mjs";
import {
    click,
    consoleUrl,
    finished,
    follow,
    inspect,
    newPage,
    see,
    settled,
    signIn,
    tick,
    visit,
} from "../browser.mjs";
import { choose, downloaded, folderWith, unzip } from "../files.mjs";
import { createBucket, keysOf, s3As } from "../store.mjs";

const valueOf = (page, label) => page.getByLabel(label, { exact: true }).and(page.locator("input")).inputValue();

async function typeKeys(page) {
    await page.goto(consoleUrl);
    await settled(page);
    await page.keyboard.type(credentials.accessKeyId);
    await page.keyboard.press("Tab");
    await page.keyboard.type(credentials.secretAccessKey);
}

/** Presses Tab until the control has the focus, and then the key. */
async function press(page, role, name, key = "Enter") {
    const scope = (await page.getByRole("dialog").count()) > 0 ? page.getByRole("dialog") : page;
    const control = scope.getByRole(role, { name, exact: true });
    for (let tabs = 0; !(await control.evaluate((element) => element.matches(":focus-visible"))); tabs++) {
        assert.ok(tabs < 80, `Tab does not reach '${name}'`);
        await page.keyboard.press("Tab");
    }
    await page.keyboard.press(key);
}

async function startProxy() {
    const { host, protocol } = new URL(consoleUrl);
    const tls = protocol === "https:" ? "ssl verify none" : "";
    const port = Number(execFileSync("python3", [`${process.env.COMPAT_HERE}/lib/ports.py`, "1"]));
    const configuration = `global\n maxconn 100\nlisten console\n mode http\n bind 127.0.0.1:${port}\n acl own path_beg /tools/storage/ /console/
    http-request deny if !{ path_beg /tools/storage/ } { hdr_beg(host) intranet }\n use_backend s3 if !own
    http-request replace-path /tools/storage/(.*) /console/\\1\n server ambry ${host} ${tls}\nbackend s3\n mode http\n server s3 ${endpoint.host} ${tls}\n`;
    const proxy = spawn("haproxy", ["-W", "-f", `${folderWith({ configuration })}/configuration`]);
    await new Promise((resolve, reject) =>
        proxy
            .on("error", reject)
            .on("exit", reject)
            .stderr.on("data", (line) => /Loading success/.test(line) && resolve()),
    );
    return { proxy, url: `http://intranet.test:${port}/tools/storage/` };
}

export default {
    async "the printed link leads to a bucket, an upload, a share link and a key in twelve clicks"() {
        const page = await newPage();
        await typeKeys(page);
        await page.evaluate(() =>
            addEventListener("pointerdown", () => (window.clicks = (window.clicks ?? 0) + 1), true),
        );
        await click(page, "Sign in");
        await click(page, "Create bucket");
        await page.keyboard.type("first");
        await click(page, "Create");
        await choose(page, { "hello.txt": "hello" });
        await click(page, "Share hello.txt");
        await click(page, "Copy link");
        const link = await valueOf(page, "Link");
        await click(page, "Done");
        await follow(page, "Access keys");
        await click(page, "Create key");
        await page.getByRole("dialog").waitFor();
        await page.keyboard.type("first-program");
        await click(page, "Create");
        const program = s3As({
            accessKeyId: await valueOf(page, "Access key"),
            secretAccessKey: await valueOf(page, "Secret key"),
        });
        // The link itself and the system's file dialog take one more each.
        assert.equal(await page.evaluate(() => window.clicks), 10);
        assert.equal(await (await fetch(link)).text(), "hello");
        assert.equal((await program.headObject({ Bucket: "first", Key: "hello.txt" })).ContentLength, 5);
    },

    async "the start page has sizes without a click, and a phone shows the first file in its upper third"(page) {
        await createBucket("pocket", { "notes/a.txt": "12345", "notes/b.txt": "12" });
        await visit(page, "buckets");
        await see(page.locator("tr", { hasText: "pocket" }), /^7 B/);
        const cells = await page.locator("tr", { hasText: "pocket" }).locator("td").allInnerTexts();
        assert.match(cells.join("|"), /\|2\|7 B\|Read and write\|[\d :-]+ UTC\+[12]$/);
        await inspect(page, "start");
        await page.setViewportSize({ width: 390, height: 800 });
        await visit(page, "buckets/pocket", { prefix: "notes/" });
        const { y, height } = await page.getByRole("link", { name: "a.txt" }).boundingBox();
        assert.ok(y + height / 2 < 800 / 3, `the first file is at ${y}`);
        const tabs = page.getByRole("navigation", { name: "Bucket" }).getByRole("link");
        assert.equal(new Set(await tabs.evaluateAll((all) => all.map((one) => one.offsetTop))).size, 1);
        const menu = page.getByRole("navigation", { name: "Main" });
        assert.equal(await menu.count(), 0);
        await click(page, "Menu");
        await follow(menu, "Access keys");
        await menu.waitFor({ state: "hidden" });
        await visit(page, "buckets/pocket", { prefix: "notes/" });
        await inspect(page, "phone-folder");
    },

    async "the keyboard alone signs in, creates, uploads, uses a menu and deletes"() {
        const page = await newPage();
        await typeKeys(page);
        await page.keyboard.press("Enter");
        await press(page, "button", "Create bucket");
        await page.keyboard.type("by-keyboard\n");
        await see(page, "This folder is empty");
        await choose(page, { typed: "1" }, () => press(page, "button", "Upload"));
        await finished(page, "Uploaded 1 file");
        await press(page, "button", "More", "ArrowDown");
        await press(page, "button", "New folder");
        await page.keyboard.type("made\n");
        await see(page, "made/");
        assert.equal(await page.locator(":focus").textContent(), "More");
        await press(page, "button", "Share typed");
        await page.keyboard.press("Escape");
        await press(page, "checkbox", "Select all on this page", "End");
        await page.keyboard.press("Space");
        // The dialog opens although the server has not said yet whether this user can undo.
        let answer;
        const confirmed = new Promise((resolve) => (answer = resolve));
        await page.route(/api\/allowed/, (route) => confirmed.then(() => route.continue()));
        await press(page, "button", "Delete");
        await see(page, "An administrator can restore this");
        await press(page, "button", "Delete");
        answer();
        await finished(page, "Deleted 1 item");
        assert.deepEqual(await keysOf("by-keyboard"), ["made/"]);
    },

    async "it works behind HAProxy under a base path and a name without TLS"() {
        await createBucket("proxied", { "a/b": "through" });
        const { proxy, url } = await startProxy();
        try {
            const page = await signIn(credentials, url);
            await visit(page, "buckets/proxied");
            await choose(page, { parts: content(9 * MIB, 2) });
            await finished(page, "Uploaded 1 file");
            await tick(page, "a/");
            assert.deepEqual(await unzip(await downloaded(page, () => click(page, "Download"))), { "a/b": "through" });
        } finally {
            proxy.kill();
        }
    },

    async "nobody can sign in where a proxy serves S3 in the same origin"() {
        const [{ proxy, url }, page] = await Promise.all([startProxy(), newPage()]);
        try {
            await page.goto(url.replace("intranet", "both"));
            await see(page, "S3 is served at this same host");
            assert.equal(await page.locator("input").count(), 0);
        } finally {
            proxy.kill();
        }
    },
};
