// Users' text, stored pages and other sites, each against a signed-in root.
import assert from "node:assert/strict";
import { endpoint } from "../../node/checks.mjs";
import { click, consoleUrl, finished, inspect, listed, pageErrors, see, submit, tick, visit } from "../browser.mjs";
import { downloaded, unzip } from "../files.mjs";
import { allow, createBucket, HOSTILE, keysOf, policy, s3 } from "../store.mjs";

const Bucket = "odd-names";
const LONGEST = "é".repeat(512);
const NAMES = [HOSTILE, "gpj.\u202eexe", "line\r\nbreak\u0001", "q?a=b&c#d%41+", LONGEST];
const SCRIPT = "<script>alert(document.domain)</script>";

/** The SDK would resolve the dots, so the console's own client stores these keys. */
const store = (page, keys) =>
    page.evaluate(
        async (paths) => {
            const { s3 } = await import(new URL("js/kit/s3.js", location).href);
            for (const path of paths) await s3("PUT", path, { document: "x" });
        },
        keys.map((key) => `${Bucket}/${key}`),
    );

export default {
    async "markup, direction marks and 1,024 bytes stay text"(page) {
        await createBucket(Bucket, Object.fromEntries(NAMES.map((name, i) => [name, `content ${i}`])));
        await visit(page, `buckets/${Bucket}`);
        assert.deepEqual(await listed(page), [
            HOSTILE,
            "gpj.U+202Eexe",
            "lineU+000DU+000AbreakU+0001",
            NAMES[3],
            LONGEST,
        ]);
        await inspect(page, "odd-names");
        for (const i of NAMES.keys()) {
            await visit(page, `buckets/${Bucket}`);
            await page.locator(".objects tbody a").nth(i).click();
            await see(page, `content ${i}`);
            assert.equal(await page.locator("main img").count(), 0);
        }
        await inspect(page, "longest-key");
    },

    async "no path leaves an archive, and every odd key can be deleted"(page) {
        await store(page, ["../../up", "/rooted", "..\\back", "Same", "same", "same/below"]);
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "../", "/", "..\\back", "Same", "same", "same/");
        const paths = Object.keys(await unzip(await downloaded(page, () => click(page, "Download"))));
        assert.deepEqual(paths, [".._back", "Same", "same (2)", ".._/.._/up", "_/rooted", "same (3)/below"]);
        await tick(page, "all on this page");
        await click(page, "Delete");
        await submit(page, "Delete", { "Type delete to confirm": "delete" });
        await finished(page, "Deleted 11 items");
        assert.deepEqual(await keysOf(Bucket), []);
    },

    async "HTML and SVG run neither in a preview nor in a tab of their own"(page) {
        await s3.putObject({ Bucket, Key: "page", Body: SCRIPT, ContentType: "text/html" });
        await s3.putObject({
            Bucket,
            Key: "image",
            Body: `<svg xmlns="http://www.w3.org/2000/svg">${SCRIPT}</svg>`,
            ContentType: "image/svg+xml",
        });
        await visit(page, `buckets/${Bucket}/object`, { key: "page" });
        assert.equal(await page.locator("pre").textContent(), SCRIPT);
        await visit(page, `buckets/${Bucket}/object`, { key: "image" });
        const url = new URL(await page.locator("img.preview").evaluate((image) => image.src));
        await page.goto(url.href);
        assert.equal(await page.evaluate(() => origin), "null");
        assert.match(pageErrors.pop(), /Blocked script execution/);
        url.searchParams.set("path", `${Bucket}/page`);
        url.searchParams.set("preview", "text/html");
        await downloaded(page, () => assert.rejects(page.goto(url.href)));
    },

    async "a page in a bucket can neither call nor frame the console"(page) {
        await s3.putObject({ Bucket, Key: "site", Body: "<!doctype html><body>", ContentType: "text/html" });
        await s3.putBucketPolicy({
            Bucket,
            Policy: policy({ ...allow("s3:GetObject", `arn:aws:s3:::${Bucket}/site`), Principal: "*" }),
        });
        await s3.putBucketCors({
            Bucket,
            CORSConfiguration: {
                CORSRules: [
                    { AllowedOrigins: [endpoint.origin], AllowedMethods: ["GET", "DELETE"], AllowedHeaders: ["*"] },
                ],
            },
        });
        await page.goto(`${endpoint}${Bucket}/site`);
        const outcomes = await page.evaluate(
            async ([base, bucket]) => {
                const [credentials, headers] = ["include", { "X-Console-Token": "none" }];
                await new Promise((onload) =>
                    document.body.append(Object.assign(document.createElement("iframe"), { src: base, onload })),
                );
                const attempts = await Promise.allSettled([
                    fetch(`${base}api/session`, { credentials, headers }),
                    fetch(`${base}api/s3?path=${bucket}/page`, { credentials }),
                    fetch(`${base}api/s3?path=${bucket}/page`, { credentials, headers, method: "DELETE" }),
                    fetch(`${base}api/s3?path=${bucket}/new&uploads`, { credentials, method: "POST", mode: "no-cors" }),
                ]);
                return attempts.map((attempt) => attempt.status);
            },
            [consoleUrl, Bucket],
        );
        assert.deepEqual(outcomes, Array(4).fill("rejected"));
        assert.deepEqual(await keysOf(Bucket), ["image", "page", "site"]);
        assert.equal((await s3.listMultipartUploads({ Bucket })).Uploads, undefined);
        assert.match(pageErrors.splice(0).join(), /frame-ancestors/);
    },
};
