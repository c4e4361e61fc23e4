import assert from "node:assert/strict";
import { endpoint } from "../../node/checks.mjs";
import { card, click, fillIn, follow, inspect, see, submit, visit } from "../browser.mjs";
import { createBucket, createUser, HOSTILE, s3, s3As } from "../store.mjs";

const Bucket = "publishing";
const ODD = "a*/100% é#?.txt";
const statusOf = async (key) => (await fetch(`${endpoint}${Bucket}/${encodeURIComponent(key)}`)).status;

export default {
    async "a template is a form, and its policy appears in words"(page) {
        await createBucket(Bucket, { [ODD]: "public", "ab/private": "private" });
        const reader = s3As(await createUser("publishing-reader"));
        await visit(page, `buckets/${Bucket}/access`);
        await click(page, "Add policy");
        await fillIn(page, { "Add from a template": "One user can read", "For the user": "publishing-reader" });
        await see(page.getByRole("dialog"), /user\/publishing-reader may list objects and download: the bucket/);
        await inspect(page, "policy-form");
        await submit(page, "Save");
        assert.equal((await reader.listObjectsV2({ Bucket })).KeyCount, 2);
    },

    async "one folder becomes public, shows its addresses and closes again"(page) {
        const before = (await s3.getBucketPolicy({ Bucket })).Policy;
        await click(page, "Make a folder public");
        await submit(page, "Make public", { Folder: "a*" });
        assert.deepEqual([await statusOf(ODD), await statusOf("ab/private")], [200, 403]);
        await inspect(page, "public-folders");

        await visit(page, `buckets/${Bucket}/object`, { key: "ab/private" });
        assert.equal(await card(page, "Details").getByRole("link").count(), 0);
        await visit(page, `buckets/${Bucket}/object`, { key: ODD });
        const address = await card(page, "Details").getByRole("link").getAttribute("href");
        assert.equal(await (await fetch(address)).text(), "public");

        await visit(page, `buckets/${Bucket}/access`);
        await click(page, "Remove a*/");
        await submit(page, "Remove");
        assert.equal(await statusOf(ODD), 403);
        assert.deepEqual(JSON.parse((await s3.getBucketPolicy({ Bucket })).Policy), JSON.parse(before));
    },

    async "a link lasts a chosen time"(page) {
        await visit(page, `buckets/${Bucket}/object`, { key: ODD });
        await click(page, "Share");
        await fillIn(page, { "Valid for": "Another time", Hours: "2.5" });
        await page.keyboard.press("Enter");
        await page.locator("input[value*='X-Amz-Expires=9000']").waitFor();
    },

    async "unfinished uploads show their sizes, a page at a time, and one is aborted"(page) {
        const { UploadId } = await s3.createMultipartUpload({ Bucket, Key: HOSTILE });
        await s3.uploadPart({ Bucket, Key: HOSTILE, UploadId, PartNumber: 1, Body: Buffer.alloc(2048) });
        await Promise.all(Array.from({ length: 25 }, () => s3.createMultipartUpload({ Bucket, Key: "0" })));
        await visit(page, `buckets/${Bucket}/uploads`);
        await follow(page, "Next");
        await see(page, "2 KiB in 1 part");
        await inspect(page, "unfinished-uploads");
        await click(page, `Abort ${HOSTILE}`);
        await submit(page, "Abort");
        assert.deepEqual(
            (await s3.listMultipartUploads({ Bucket })).Uploads.map(({ Key }) => Key),
            Array(25).fill("0"),
        );
    },
};
