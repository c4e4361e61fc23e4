import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { endpoint } from "../../node/checks.mjs";
import {
    card,
    click,
    fillIn,
    finished,
    follow,
    fromMenu,
    inspect,
    listed,
    see,
    settled,
    submit,
    tick,
    visit,
} from "../browser.mjs";
import { downloaded, unzip } from "../files.mjs";
import { createBucket, HOSTILE, keysOf, put, s3, textOf } from "../store.mjs";

const Bucket = "media";
const PICTURE = `<svg xmlns="http://www.w3.org/2000/svg" width="640" height="360"><path d="M0 0h640v360H0z" fill="#cde"/>
  <circle cx="500" cy="90" r="40" fill="#fc5"/><path d="M0 360 200 110l130 160 90-90 220 180z" fill="#276"/></svg>`;
const REPORT = "month,visits\r\n" + "may,1200\r\n".repeat(500_000);
const open = (page, key, bucket = Bucket) => visit(page, `buckets/${bucket}/object`, { key });

export default {
    async "folders open, and their rows can be filtered"(page) {
        await createBucket(Bucket, {
            "brand/logo.svg": PICTURE,
            "photos/2026/alps.svg": PICTURE,
            "photos/2026/coast.svg": PICTURE,
            "reports/visits.csv": REPORT,
            "catalogue.pdf": Buffer.alloc(2_400_000),
            "cover.jpg": Buffer.alloc(480_000),
            "episode-12.mp3": Buffer.alloc(3_100_000),
            "notes.txt": "\ufeffGrüße",
            "trailer.mp4": Buffer.alloc(7_300_000),
        });
        await visit(page, `buckets/${Bucket}`);
        await inspect(page, "folder");
        await follow(page, "photos/");
        await follow(page, "2026/");
        await see(page, "coast.svg");
        await fillIn(page, { "Find by any part of the name": "LP" });
        await see(page, /^1 of 2 items$/);
        assert.deepEqual(await listed(page), ["alps.svg"]);
    },

    async "rows sort, and a search finds below the folder, stops and goes on"(page) {
        await visit(page, `buckets/${Bucket}`);
        await click(page, "Size");
        assert.deepEqual((await listed(page)).slice(2, 5), ["reports/", "trailer.mp4", "episode-12.mp3"]);
        await fillIn(page, { "Find by any part of the name": "S" });
        await click(page, "Search");
        await see(page, /^6 objects, 7.7 MiB$/);
        await page.getByText("Size, time, type").click();
        await fillIn(page, { "At least": "1.5", "Modified since": "2020-01-31T08:00" });
        await click(page, "Search");
        await see(page, /^2 objects, 7.7 MiB$/);
        assert.deepEqual(await listed(page), ["reports/visits.csv", "episode-12.mp3"]);
        await inspect(page, "search");

        // The first page ends after "photos/2026/b", and the second one hangs.
        const cursor = Buffer.from("photos/2026/b").toString("base64url");
        await page.route("**/api/search", (route) => {
            const json = { objects: [], cursor, matched: 0, bytes: 0, examined: 7, withheld: 0, pending: 0 };
            return route.request().postDataJSON().cursor || route.fulfill({ json });
        });
        await visit(page, `buckets/${Bucket}`, { find: "*.svg" });
        await see(page, "7 examined");
        await click(page, "Stop");
        await see(page, "Incomplete: 0 objects");
        assert.equal(await page.getByText("No object matches").count(), 0);
        await page.unroute("**/api/search");
        await click(page, "Continue");
        await see(page, "10 examined");
        assert.deepEqual(await listed(page), ["photos/2026/coast.svg"]);

        await visit(page, `buckets/${Bucket}`, { prefix: "photos/2026/" });
        await click(page, "Name");
        await fromMenu(page, "Folder size");
        await see(page, new RegExp(`^2 objects, ${2 * PICTURE.length} B$`));
        await click(page, "Done");
    },

    async "images and text have previews"(page) {
        await open(page, "photos/2026/alps.svg");
        await page.waitForFunction(() => document.querySelector("img.preview").naturalWidth === 640);
        await inspect(page, "object");
        await open(page, "notes.txt");
        assert.equal(await page.locator("pre").textContent(), "Grüße");
        await open(page, "reports/visits.csv");
        await see(page, "The first 128 KiB");
    },

    async "an object is downloaded"(page) {
        await visit(page, `buckets/${Bucket}`, { prefix: "reports/" });
        const file = await downloaded(page, () => click(page, "Download visits.csv"));
        assert.equal(file.suggestedFilename(), "visits.csv");
        assert.ok((await readFile(await file.path(), "utf8")) === REPORT);
    },

    async "a share link works without a session, and only as it is"(page) {
        await open(page, "notes.txt");
        await click(page, "Share");
        await fillIn(page, { "Valid for": "1 hour" });
        const url = await page.locator("input[value*='Expires=3600']").inputValue();
        await inspect(page, "share");
        assert.equal(new URL(url).origin, endpoint.origin);
        assert.equal(await (await fetch(url)).text(), "Grüße");
        assert.equal((await fetch(url.replace("notes.txt", "cover.jpg"))).status, 403);
    },

    async "a selection is downloaded as one archive"(page) {
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "photos/", "reports/", "notes.txt");
        await inspect(page, "selection");
        const file = await downloaded(page, () => click(page, "Download"));
        const { "reports/visits.csv": report, ...rest } = await unzip(file);
        assert.equal(file.suggestedFilename(), "media.zip");
        assert.ok(report === REPORT);
        assert.deepEqual(rest, {
            "notes.txt": "\ufeffGrüße",
            "photos/2026/alps.svg": PICTURE,
            "photos/2026/coast.svg": PICTURE,
        });
        await finished(page, "4 objects");
    },

    async "tags and metadata are edited, and the rest of the object stays"(page) {
        const kept = { ServerSideEncryption: "AES256", CacheControl: "max-age=60", ContentLanguage: "de" };
        await s3.putObject({ Bucket, Key: "secret", Body: "s", Metadata: { old: "1" }, ...kept });
        await open(page, "secret");
        await click(card(page, "Tags"), "Edit");
        await submit(page, "Save", { "Tag name": "stage", "Tag value": "fünf" });
        await click(card(page, "Metadata"), "Edit");
        await click(page, "Add entry");
        await inspect(page, "metadata");
        await submit(page, "Save", {
            "Content-Type": "text/plain",
            "Entry name": "note",
            "Entry value": `ü ${HOSTILE}`,
        });
        await see(card(page, "Metadata"), `ü ${HOSTILE}`);
        const stored = await s3.headObject({ Bucket, Key: "secret" });
        assert.deepEqual(stored, { ...stored, ...kept, ContentType: "text/plain" });
        assert.equal(stored.Metadata.old, "1");
        assert.deepEqual((await s3.getObjectTagging({ Bucket, Key: "secret" })).TagSet, [
            { Key: "stage", Value: "fünf" },
        ]);
    },

    async "copies into another bucket stay encrypted"(page) {
        await createBucket("media-copies");
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "brand/", "secret");
        await click(page, "Copy");
        await submit(page, "Copy", { "To bucket": "media-copies", "To folder": "old" });
        await finished(page, "Copied 2 objects");
        assert.deepEqual(await keysOf("media-copies"), ["old/brand/logo.svg", "old/secret"]);
        assert.equal(
            (await s3.headObject({ Bucket: "media-copies", Key: "old/secret" })).ServerSideEncryption,
            "AES256",
        );
    },

    async "a move loses nothing to itself or to an existing object"(page) {
        await put(Bucket, { "pictures/2026/alps.svg": "other" });
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "photos/");
        await click(page, "Move");
        await assert.rejects(submit(page, "Move", { "To folder": "photos/2026" }), /part of the selection/);
        await inspect(page, "move");
        await submit(page, "Move", { "To folder": "", Name: "pictures" });
        await finished(page, "Moved 1 object. 1 failure");
        assert.deepEqual(await keysOf(Bucket, "p"), [
            "photos/2026/alps.svg",
            "pictures/2026/alps.svg",
            "pictures/2026/coast.svg",
        ]);
        assert.equal(await textOf(Bucket, "pictures/2026/alps.svg"), "other");
    },

    async "a long folder has pages, and is deleted without its neighbours"(page) {
        await Promise.all(
            Array.from({ length: 17 }, (_, lane) =>
                put(
                    Bucket,
                    Object.fromEntries(Array.from({ length: 59 }, (_, i) => [`long/${1000 + lane * 59 + i}`, ""])),
                ),
            ),
        );
        await put(Bucket, { long: "stays", "longer/a": "stays" });
        await visit(page, `buckets/${Bucket}`, { prefix: "long/" });
        assert.equal((await listed(page)).length, 1000);
        await click(page.locator(".card-footer"), "Next");
        await settled(page);
        assert.deepEqual(await listed(page), ["2000", "2001", "2002"]);
        await fillIn(page, { "Find by any part of the name": "002" });
        await follow(page, "Apply to the whole folder");
        await see(page, "1,003 examined");
        assert.deepEqual(await listed(page), ["1002", "2002"]);
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "long/");
        await click(page, "Delete");
        await submit(page, "Delete", { "Type delete to confirm": "delete" });
        await finished(page, "Deleted 1,003 items");
        assert.deepEqual(await keysOf(Bucket, "long"), ["long", "longer/a"]);
    },

    async "an old version is restored"(page) {
        await createBucket("drafts", { plan: "first", "plan-b": "other" }, { versioned: true });
        await put("drafts", { plan: "second" });
        await open(page, "plan", "drafts");
        await page.getByRole("button", { name: /^Restore the version/ }).click();
        await submit(page, "Restore");
        await see(page, "3 versions, 16 B");
        await inspect(page, "versions");
        assert.equal(await textOf("drafts", "plan"), "first");
    },

    async "a deleted object comes back"(page) {
        await fromMenu(page, "Delete");
        await submit(page, "Delete");
        await finished(page, "Deleted 1 item");
        await see(page, "plan-b");
        assert.deepEqual(await keysOf("drafts"), ["plan-b"]);
        await fromMenu(page, "Show deleted objects");
        await tick(page, "plan");
        await click(page, "Restore");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
        assert.equal(await textOf("drafts", "plan"), "first");
    },

    async "a bucket is seen and restored as it was at a moment"(page) {
        await createBucket(
            "history",
            { changed: "then", "deep/deleted": "then", gone: "before", same: "then" },
            { versioned: true },
        );
        await s3.deleteObject({ Bucket: "history", Key: "gone" });
        const moment = new Date()
            .toLocaleString("sv", { timeZone: "Europe/Berlin" })
            .replace(" ", "T")
            .replace(/:00$/, "");
        await page.waitForTimeout(1_100);
        await put("history", { added: "now", changed: "now" });
        await s3.deleteObject({ Bucket: "history", Key: "deep/deleted" });
        await visit(page, "buckets/history");
        await fromMenu(page, "View at an earlier time");
        await submit(page, "View", { Time: moment });
        await see(page, "as they were on");
        assert.deepEqual(await listed(page), ["deep/", "changed", "same"]);
        await tick(page, "all on this page");
        await inspect(page, "earlier-time");
        await click(page, "Restore");
        await submit(page, "Restore");
        await finished(page, "Restored 2 objects");
        assert.deepEqual(await keysOf("history"), ["added", "changed", "deep/deleted", "same"]);
        assert.equal(await textOf("history", "changed"), "then");
    },

    async "retention and a legal hold protect a version"(page) {
        await s3.createBucket({ Bucket: "contracts", ObjectLockEnabledForBucket: true });
        await put("contracts", { lease: "signed" });
        await open(page, "lease", "contracts");
        await click(page, "Set retention");
        await submit(page, "Save", { Mode: "Governance", "Keep until": "2099-01-01T01:00" });
        await click(page, "Place hold");
        await see(page, "Release hold");
        const stored = await s3.headObject({ Bucket: "contracts", Key: "lease" });
        assert.deepEqual(
            [stored.ObjectLockRetainUntilDate, stored.ObjectLockLegalHoldStatus],
            [new Date("2099-01-01T00:00Z"), "ON"],
        );
        await page.getByRole("button", { name: /^Delete the version/ }).click();
        await assert.rejects(submit(page, "Delete"), /lock/i);
    },

    async "a restore warns while versioning is suspended"(page) {
        await s3.putBucketVersioning({ Bucket: "history", VersioningConfiguration: { Status: "Suspended" } });
        await put("history", { same: "only copy" });
        await open(page, "same", "history");
        await page.getByRole("button", { name: /^Restore the version/ }).click();
        await see(page, "the present content is replaced. An administrator can restore it");
        await submit(page, "Restore", { "Type overwrite to confirm": "overwrite" });
        assert.equal(await textOf("history", "same"), "then");
    },

    async "more than a page of one key's versions is read and emptied"(page) {
        await createBucket("churn", { busy: "first", quiet: "first" }, { versioned: true });
        await s3.deleteObjects({ Bucket: "churn", Delete: { Objects: Array(1000).fill({ Key: "busy" }) } });
        await open(page, "busy", "churn");
        await click(page, "Show older");
        await see(page, "200 versions");
        await visit(page, "buckets/churn", { deleted: 1 });
        await click(page, "Next");
        await settled(page);
        assert.deepEqual(await listed(page), ["quiet"]);
        await visit(page, "buckets/churn/settings");
        await click(page, "Empty bucket");
        await submit(page, "Empty", { "Type delete all to confirm": "delete all" });
        await finished(page, "Deleted 1,002 items");
        await s3.deleteBucket({ Bucket: "churn" });
    },

    async "a sound has a player"(page) {
        // The head of a WAV file with one second of 8,000 one-byte samples.
        const head = "52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000";
        await put(Bucket, { "silence.wav": Buffer.concat([Buffer.from(head, "hex"), Buffer.alloc(8000, 128)]) });
        await open(page, "silence.wav");
        await page.waitForFunction(() => document.querySelector("audio").duration === 1);
    },
};
