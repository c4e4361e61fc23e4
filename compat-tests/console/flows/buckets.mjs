import assert from "node:assert/strict";
import { endpoint } from "../../node/checks.mjs";
import { card, click, fillIn, finished, follow, inspect, see, submit, visit } from "../browser.mjs";
import { createBucket, HOSTILE, keysOf, put, s3 } from "../store.mjs";

const Bucket = "website";
const anonymousStatus = async () => (await fetch(`${endpoint}${Bucket}/index.html`)).status;

export default {
    async "a bucket is created with versions and a quota, after a wrong name"(page) {
        await click(page, "Create bucket");
        await fillIn(page, { Name: "Not_Valid" });
        await click(page, "Create");
        await see(page.getByRole("alert"), /not valid/);
        await inspect(page, "create-bucket");
        await submit(page, "Create", { Name: Bucket, "Keep versions": true, Quota: "1 GiB" });
        await see(page, "This folder is empty");
        await inspect(page, "empty-folder");
        assert.equal((await s3.getBucketVersioning({ Bucket })).Status, "Enabled");
        await put(Bucket, { "index.html": "hello", "logs/a": "a", "logs/b": "b" });
        await follow(page, "Settings");
        await see(card(page, "Usage and quota"), "7 B of 1 GiB");
    },

    async "a quota binds clients until it is removed"(page) {
        await click(page, "Set quota");
        assert.equal(await page.getByLabel("Size", { exact: true }).inputValue(), "1GiB");
        await submit(page, "Save", { Objects: "3" });
        await assert.rejects(put(Bucket, { more: "x" }), { name: "QuotaExceeded" });
        await inspect(page, "bucket-settings");
        await click(page, "Set quota");
        await submit(page, "Save", { Size: "", Objects: "" });
        await put(Bucket, { more: "x" });
    },

    async "the policy editor names a fault, and a template makes the bucket public"(page) {
        await visit(page, `buckets/${Bucket}/access`);
        await click(page, "Add policy");
        await fillIn(page, {
            Policy: '{"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::other/*"}}',
        });
        await see(page, /invalid resource/);
        await fillIn(page, { Policy: "", "Add from a template": "Anyone can download" });
        await see(page, "makes this bucket public");
        await inspect(page, "policy-editor");
        assert.equal(await anonymousStatus(), 403);
        await submit(page, "Save");
        await see(page, "Public by policy");
        assert.equal(await anonymousStatus(), 200);
    },

    async "a CORS rule is added and changed"(page) {
        await visit(page, `buckets/${Bucket}/access`);
        await click(page, "Add rule");
        await submit(page, "Save", { Origins: "https://app.example.com/" });
        await click(page, "Edit https://app.example.com");
        await inspect(page, "cors-rule");
        await submit(page, "Save", { PUT: true });
        const [rule, ...others] = (await s3.getBucketCors({ Bucket })).CORSRules;
        assert.deepEqual(
            [rule.AllowedOrigins, rule.AllowedMethods, others],
            [["https://app.example.com"], ["GET", "HEAD", "PUT"], []],
        );
        await inspect(page, "bucket-access");
    },

    async "encryption, lock and tags are set"(page) {
        const Bucket = "records";
        await createBucket(Bucket);
        await visit(page, `buckets/${Bucket}/settings`);
        await click(card(page, "Encryption"), "Edit");
        await submit(page, "Save", { Encryption: "SSE-S3" });
        await click(card(page, "Versioning"), "Enable");
        await submit(page, "Enable");
        await click(card(page, "Object lock"), "Enable");
        await submit(page, "Save", { "Default retention": "Governance", Period: "3" });
        await click(card(page, "Tags"), "Edit");
        await submit(page, "Save", { "Tag name": "team", "Tag value": "finance" });
        await click(card(page, "Leading slashes"), "Drop or keep");
        await submit(page, "Save", { Slashes: "Dropped: /a means the key a, as at MinIO" });
        await put(Bucket, { "/ledger": "1" });
        const stored = await s3.headObject({ Bucket, Key: "ledger" });
        assert.deepEqual([stored.ServerSideEncryption, stored.ObjectLockMode], ["AES256", "GOVERNANCE"]);
        assert.deepEqual((await s3.getBucketTagging({ Bucket })).TagSet, [{ Key: "team", Value: "finance" }]);
    },

    async "the list has badges and a search"(page) {
        await visit(page, "buckets");
        await see(page.getByRole("row", { name: /records/ }), "Encrypted");
        await inspect(page, "buckets");
        await fillIn(page, { "Find a bucket": "Webs" });
        assert.deepEqual(await page.locator("tbody a").allTextContents(), [Bucket]);
    },

    async "the public access block closes a public bucket"(page) {
        await visit(page, `buckets/${Bucket}/access`);
        await click(card(page, "Block public access"), "Edit");
        await submit(page, "Save", { "Ignore an existing public policy": true });
        assert.equal(await anonymousStatus(), 403);
        assert.equal(await page.getByText("Public by policy").count(), 0);
    },

    async "a new lifecycle rule is disabled, and its dry run removes nothing"(page) {
        await visit(page, `buckets/${Bucket}/lifecycle`);
        await click(page, "Add rule");
        await inspect(page, "lifecycle-rule");
        await submit(page, "Save", { "Rule name": HOSTILE, Prefix: "logs/", "Delete objects after days": "30" });
        await see(page, "Disabled");
        await fillIn(page, { "Days from now": "40" });
        await click(page, "Start dry run");
        await see(page, "2 items would be removed");
        await inspect(page, "lifecycle");
        assert.equal((await keysOf(Bucket, "logs/")).length, 2);
    },

    async "editing a lifecycle rule keeps all its parts"(page) {
        const rule = {
            ID: "whole",
            Status: "Disabled",
            Filter: {
                And: {
                    Prefix: "a b/",
                    Tags: [
                        { Key: "k", Value: "" },
                        { Key: "l", Value: "w" },
                    ],
                    ObjectSizeGreaterThan: 0,
                    ObjectSizeLessThan: 9,
                },
            },
            Expiration: { Date: new Date("2100-01-01") },
            NoncurrentVersionExpiration: { NoncurrentDays: 4, NewerNoncurrentVersions: 2 },
        };
        await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules: [rule] } });
        await visit(page, `buckets/${Bucket}/lifecycle`);
        await click(page, "Edit whole");
        await submit(page, "Save", { Enabled: true });
        assert.deepEqual((await s3.getBucketLifecycleConfiguration({ Bucket })).Rules, [
            { ...rule, Status: "Enabled" },
        ]);
    },

    async "a bucket is deleted only after it was emptied"(page) {
        await s3.deleteObject({ Bucket, Key: "more" });
        await s3.createMultipartUpload({ Bucket, Key: "unfinished" });
        await visit(page, `buckets/${Bucket}/settings`);
        await click(page, "Delete bucket");
        await assert.rejects(submit(page, "Delete", { [`Type ${Bucket} to confirm`]: Bucket }), /not empty/);
        await click(page, "Cancel");
        await click(page, "Empty bucket");
        await submit(page, "Empty", { "Type delete all to confirm": "delete all" });
        await finished(page, "Deleted 6 items");
        await click(page, "Delete bucket");
        await submit(page, "Delete", { [`Type ${Bucket} to confirm`]: Bucket });
        await assert.rejects(s3.headBucket({ Bucket }), { name: "NotFound" });
    },
};
