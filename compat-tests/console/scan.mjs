// The console's part of the suite `scan`.
import assert from "node:assert/strict";
import { run } from "../node/checks.mjs";
import { browser, card, checkPages, click, inspect, see, signIn, submit, visit } from "./browser.mjs";
import { s3 } from "./store.mjs";

const Bucket = "by-console";
const putMarked = () => s3.putObject({ Bucket, Key: "marked", Body: process.env.SCAN_MARK });

async function turnsOnAndOff() {
    await s3.createBucket({ Bucket });
    const page = await signIn();
    await visit(page, `buckets/${Bucket}/settings`);
    await click(card(page, "Upload check"), "Enable");
    await submit(page, "Save", { Scanner: "icap", "Accept content that is too large to scan": true });
    await see(card(page, "Upload check"), "Accepted unscanned");
    await inspect(page, "upload-check");
    await assert.rejects(putMarked, { name: "ContentRejected" });
    await click(card(page, "Upload check"), "Turn off");
    await submit(page, "Turn off");
    await putMarked();
}

async function showsDefect() {
    const page = await signIn();
    await visit(page, "buckets/icap/settings");
    await see(card(page, "Upload check"), "Broken: it passes the EICAR test file, so it counts as unavailable.");
}

await run([
    process.argv[2] === "broken"
        ? ["the console shows a broken scanner", () => checkPages("scan", showsDefect)]
        : ["the console turns a check on and off", () => checkPages("scan", turnsOnAndOff)],
]);
await browser.close();
