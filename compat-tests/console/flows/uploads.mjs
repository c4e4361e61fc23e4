import assert from "node:assert/strict";
import { content, md5, MIB, read } from "../../node/checks.mjs";
import { click, finished, fromMenu, inspect, listed, see, submit, visit } from "../browser.mjs";
import { choose, drop, folderWith } from "../files.mjs";
import { createBucket, keysOf, s3, textOf } from "../store.mjs";

const Bucket = "uploads";
const large = content(20 * MIB, 1);

export default {
    async "chosen files arrive with their types"(page) {
        await createBucket(Bucket);
        await visit(page, `buckets/${Bucket}`);
        await choose(page, { "a+b 100%.txt": "one", "größe.json": "{}", empty: "" });
        await finished(page, "Uploaded 3 files");
        assert.deepEqual(await listed(page), ["a+b 100%.txt", "empty", "größe.json"]);
        assert.equal(await textOf(Bucket, "a+b 100%.txt"), "one");
        assert.equal((await s3.headObject({ Bucket, Key: "größe.json" })).ContentType, "application/json");
    },

    async "an existing object is replaced only on request"(page) {
        await choose(page, { empty: "skipped", fresh: "new" });
        await submit(page, "Skip them");
        await finished(page, "Uploaded 1 file, skipped 1");
        assert.equal(await textOf(Bucket, "empty"), "");
        await choose(page, { empty: "replaced" });
        await submit(page, "Replace");
        await finished(page, "Uploaded 1 file.");
        assert.equal(await textOf(Bucket, "empty"), "replaced");
    },

    async "a dropped folder arrives whole in a new folder"(page) {
        await fromMenu(page, "New folder");
        await submit(page, "Create", { Name: "in" });
        await visit(page, `buckets/${Bucket}`, { prefix: "in/" });
        const many = Object.fromEntries(Array.from({ length: 105 }, (_, i) => [`tree/many/${i}`, `${i}`]));
        const files = { ...many, "tree/void/": "", "loose.txt": "loose" };
        const root = folderWith(files);
        await drop(page, [`${root}/tree`, `${root}/loose.txt`]);
        await finished(page, "Uploaded 107 files");
        assert.deepEqual(await keysOf(Bucket, "in/"), ["", ...Object.keys(files)].map((path) => `in/${path}`).sort());
    },

    async "a large file goes in parts, and a lost part is sent again"(page) {
        await visit(page, `buckets/${Bucket}`);
        await page.route(/partNumber=2/, (route) => route.abort(), { times: 1 });
        await choose(page, { "large.bin": large });
        await finished(page, "Uploaded 1 file");
        const stored = await s3.getObject({ Bucket, Key: "large.bin" });
        assert.match(stored.ETag, /-3"$/);
        assert.equal(md5(await read(stored.Body)), md5(large));
    },

    async "a cancelled upload leaves neither an object nor parts"(page) {
        await page.route(/partNumber=3/, () => {}, { times: 1 });
        await choose(page, { "cancelled.bin": large });
        await see(page, "16 MiB of 20 MiB");
        await inspect(page, "upload");
        assert.equal((await s3.listMultipartUploads({ Bucket })).Uploads.length, 1);
        await click(page, "Cancel");
        await finished(page, "Cancelled");
        assert.equal((await s3.listMultipartUploads({ Bucket })).Uploads, undefined);
        assert.deepEqual(await keysOf(Bucket, "cancelled"), []);
    },

    async "a refused upload names its cause"(page) {
        await visit(page, `buckets/${Bucket}/settings`);
        await click(page, "Set quota");
        await submit(page, "Save", { Size: "21MiB" });
        await visit(page, `buckets/${Bucket}`);
        await choose(page, { "too-much.bin": large.subarray(0, 8 * MIB) });
        await see(page.locator("#tasks"), /quota/);
        await finished(page, "1 failure");
    },

    async "a chosen folder keeps its paths"(page) {
        const [chooser] = await Promise.all([page.waitForEvent("filechooser"), fromMenu(page, "Upload a folder")]);
        await chooser.setFiles(`${folderWith({ "album/day/one": "1" })}/album`);
        await finished(page, "Uploaded 1 file");
        assert.equal(await textOf(Bucket, "album/day/one"), "1");
    },
};
