import assert from "node:assert/strict";
import { click, finished, follow, inspect, see, submit, visit } from "../browser.mjs";
import { createBucket, s3, textOf } from "../store.mjs";

const Bucket = "master-keys";

async function step(page, label) {
    await click(page, `${label} ledger`);
    await submit(page, label);
}

export default {
    async "a key is created, rotated and disabled"(page) {
        await follow(page, "Master keys");
        await click(page, "Create key");
        await submit(page, "Create", { Name: "ledger" });
        await createBucket(Bucket);
        await s3.putObject({ Bucket, Key: "a", Body: "1", ServerSideEncryption: "aws:kms", SSEKMSKeyId: "ledger" });
        await step(page, "Rotate");
        await page.getByRole("cell", { name: "2", exact: true }).waitFor();
        await step(page, "Disable");
        await assert.rejects(textOf(Bucket, "a"), /disabled/i);
        await step(page, "Enable");
        assert.equal(await textOf(Bucket, "a"), "1");
    },

    async "only an unused key gets a day of deletion"(page) {
        await click(page, "Delete ledger");
        await assert.rejects(submit(page, "Schedule deletion", { "Type ledger to confirm": "ledger" }), /needed/);
        await s3.deleteObject({ Bucket, Key: "a" });
        await assert.rejects(submit(page, "Schedule deletion"), /which undo keeps/);
        await click(page.getByRole("dialog"), "Cancel");
        await visit(page, `buckets/${Bucket}/deleted`);
        await click(page, "Erase all");
        await submit(page, "Erase", { "Type erase to confirm": "erase" });
        await finished(page, "Erased 1 object");
        await follow(page, "Master keys");
        await click(page, "Delete ledger");
        await submit(page, "Schedule deletion", { "Type ledger to confirm": "ledger" });
        await see(page, /deleted on \d{4}/);
        await inspect(page, "master-keys");
        await step(page, "Keep");
        await see(page, /^disabled$/);
    },
};
