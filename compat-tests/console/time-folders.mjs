// For `bench s3 --only console`: prints the milliseconds from a click on a folder to its first frame, and to its last row.
//   node time-folders.mjs BUCKET PREFIX FOLDERS
import assert from "node:assert/strict";
import { browser, signIn, visit } from "./browser.mjs";

const SAMPLES = 15;
const [bucket, prefix, folders] = process.argv.slice(2);

async function open(position) {
    const start = performance.now();
    document.querySelectorAll(".objects tbody a")[position].click();
    await new Promise((resolve) =>
        new MutationObserver(resolve).observe(document.querySelector("main"), { childList: true }),
    );
    // A timer that is set during a frame fires after its layout and paint.
    const frame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    await frame();
    const shown = performance.now() - start;
    while (document.querySelector(".objects").ariaBusy) await frame();
    return [[shown, performance.now() - start], document.querySelectorAll(".objects tbody tr").length];
}

const page = await signIn();
const times = [];
for (let sample = 0; sample < SAMPLES; sample++) {
    await visit(page, `buckets/${bucket}`, { prefix });
    await page.waitForTimeout(500);
    const [milliseconds, rows] = await page.evaluate(open, Math.floor((sample * Math.min(folders, 1000)) / SAMPLES));
    assert.equal(rows, 1000);
    times.push(milliseconds);
}
console.log(JSON.stringify(times));
await browser.close();
