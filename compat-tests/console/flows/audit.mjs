import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { card, click, follow, inspect, see, signIn, visit } from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, put } from "../store.mjs";

const Bucket = "audit";
const cluster = process.env.COMPAT_CLUSTER;
const OBJECT = `buckets/${Bucket}/object?key=${encodeURIComponent(HOSTILE)}`;
const COMPLETE = "is on all its replicas";

const clusterFlows = {
    async "a blob that a node lacks is listed until the node has pulled it"(page) {
        const nodes = JSON.parse(await readFile(`${cluster}/nodes.json`)).filter(({ name }) => name.startsWith("data"));
        const { port } = nodes.at(-1);
        const switchCopies = async (verb) => {
            for (const node of nodes) {
                const { replicas } = await (await fetch(`http://${node.admin}/cluster/status`)).json();
                for (const { partition } of replicas) {
                    const path = `requests/${partition}/${node.port === port ? "put" : "fetchBlobs"}/${verb}`;
                    assert.ok((await fetch(`http://${node.admin}/${path}`, { method: "POST" })).ok, path);
                }
            }
        };
        try {
            await switchCopies("disable");
            await visit(page, "health/audit");
            await put(Bucket, { withheld: "text" });
            await see(page.getByRole("row").filter({ hasText: `:${port}` }), "missing");
            await inspect(page, "audit-backlog");
        } finally {
            await switchCopies("enable");
        }
        await see(page, COMPLETE);
    },
};

export default {
    async "a store in sync has no backlog"(page) {
        await createBucket(Bucket, { [HOSTILE]: Buffer.alloc(5 << 20) });
        await follow(page, "Health");
        await follow(page, "Audit");
        await see(card(page, "Replication audit"), COMPLETE);
        await inspect(page, "audit");
    },

    async "a sound store has no lost keys"(page) {
        await follow(page, "Lost keys");
        await see(card(page, "Lost keys"), "No key is lost.");
        await inspect(page, "lost-keys");
    },

    async "an object shows its disks and each copy"(page) {
        await visit(page, OBJECT);
        await click(page, "Locate");
        await see(card(page, "Disks"), "3 of 3");
        await page.getByText("Each copy", { exact: true }).click();
        const copies = page.getByRole("group", { name: "Copies by blob" });
        await see(copies, /never|ago|now/);
        assert.equal(await copies.locator("tbody tr").count(), cluster ? 9 : 3);
        await inspect(page, "audit-object");
    },

    async "a user with only S3 rights sees no disks"() {
        const reader = await signIn(await createUser("audit-reader", allow("s3:*")));
        await visit(reader, OBJECT);
        await see(card(reader, "Details"), "Size");
        assert.equal(await card(reader, "Disks").count(), 0);
    },

    ...(cluster && clusterFlows),
};
