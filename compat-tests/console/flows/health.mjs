import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { card, click, follow, inspect, see, signIn, submit, visit } from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, s3, textOf } from "../store.mjs";

const Bucket = "health";
const cluster = process.env.COMPAT_CLUSTER;
const VERDICT = /All is well|The store needs attention|The store is failing/;

const rowOf = (scope, hasText) => scope.getByRole("row").filter({ hasText }).first();
const jobs = (page) => card(page, "Recent jobs");

const clusterFlows = {
    async "a stopped node is reported until it continues"(page) {
        const { pid, port } = JSON.parse(await readFile(`${cluster}/nodes.json`)).find((node) => node.name === "data3");
        const name = `127.0.0.1:${port}`;
        await visit(page, "health");
        process.kill(pid, "SIGSTOP");
        try {
            await see(
                card(page, "What to do").getByRole("listitem").filter({ hasText: name }),
                "The node does not answer.",
            );
            await inspect(page, "health-stopped-node");
            await follow(page, "Nodes");
            await see(rowOf(card(page, "Nodes"), name), "no answer");
        } finally {
            process.kill(pid, "SIGCONT");
        }
        await see(rowOf(card(page, "Nodes"), name), /^ready$/);
    },
};

export default {
    async "the overview has a verdict, and plots new requests by itself"(page) {
        await follow(page, "Health");
        await see(page, VERDICT);
        await see(page, cluster ? /Disks\d of 3/ : "Unprotected: data depends on a single disk");
        await createBucket(Bucket, { large: Buffer.alloc(32 << 20) });
        await assert.rejects(textOf(Bucket, "missing"));
        await see(card(page, "Errors"), /, [1-9][\d,]* client error/);
        await see(card(page, "Storage traffic"), /[MG]iB written/);
        await see(card(page, "Disk space"), /iB free/);
        await card(page, "Latency").locator(".trace .point").first().waitFor({ state: "attached" });
        await inspect(page, "health");
    },

    async "the keyboard chooses a week and opens its figures"(page) {
        await page.getByRole("button", { name: "7 days" }).press("Enter");
        await see(page, "steps of 30 minutes");
        await page.keyboard.press("Tab");
        await page.keyboard.press("Enter");
        await see(page.getByRole("dialog"), / ms$/);
        await inspect(page, "health-figures");
        await page.keyboard.press("Escape");
        await page.reload();
        await page.getByRole("button", { name: "7 days", pressed: true }).waitFor();
    },

    async "every node shows its disks, replicas and workers"(page) {
        await visit(page, "health/nodes");
        await card(page, "Disks")
            .getByText("healthy")
            .nth(cluster ? 2 : 0)
            .waitFor();
        await inspect(page, "health-nodes");
        await card(page, "Nodes").getByRole("link").last().click();
        await see(card(page, "Replicas"), "serving");
        await see(card(page, "Workers"), "compaction");
        await inspect(page, "health-node");
        await visit(page, "health/workers");
        await see(page, "lifecycle");
        await inspect(page, "health-workers");
        await visit(page, `health/nodes/${encodeURIComponent(HOSTILE)}`);
        await see(page.getByRole("alert"), "no such node");
    },

    async "the shards show their nodes and their moves"(page) {
        const members = ["a:1", "b:1", HOSTILE].map((node) => ({ node, applied: 7 }));
        const shards = [{ shard: 0, leader: "a:1", term: 1, committed: 7, members }];
        const placement = { moves: [{ shard: 0, from: "b:1", to: "c:1" }], fault: null };
        const isStatus = (url) => url.pathname.endsWith("/status");
        const json = { nodes: [], metadata: { place: "replicated", members: [], shards, placement } };
        await page.route(isStatus, (route) => route.fulfill({ json }));
        try {
            await visit(page, "health/nodes");
            await see(card(page, "Metadata shards"), /a:1, b:1 leaving, .*, c:1 joining/s);
            await inspect(page, "health-shards");
        } finally {
            await page.unroute(isStatus);
        }
    },

    async "a verify, a backup and a compaction run to their ends"(page) {
        await visit(page, "health/jobs");
        await click(page, "Verify objects");
        await inspect(page, "health-verify");
        await submit(page, "Start", { Bucket });
        await see(rowOf(jobs(page), "verify"), "every key has its blob");
        await click(page, "Back up metadata");
        await see(rowOf(jobs(page), "backup"), "done");
        await see(card(page, "Metadata backups"), "Taken");
        await inspect(page, "health-jobs");
        if (cluster) {
            assert.equal(await page.getByRole("button", { name: "Compact" }).count(), 0);
        } else {
            await click(page, "Compact");
            await see(page, /Compaction freed|a round is running/);
        }
        await follow(rowOf(jobs(page), "verify"), "verify");
        await see(card(page, "verify"), "keys: 1");
        await inspect(page, "health-job");
    },

    async "a long job is cancelled"(page) {
        // Copies share their bytes, so a small disk gives the job 100 seconds of reading at its rate.
        const Objects = Array.from({ length: 200 }, (_, i) => ({ Key: `copy-${i}` }));
        for (let i = 0; i < Objects.length; i += 20) {
            await Promise.all(
                Objects.slice(i, i + 20).map(({ Key }) =>
                    s3.copyObject({ Bucket, Key, CopySource: `${Bucket}/large` }),
                ),
            );
        }
        await visit(page, "health/jobs");
        await click(page, "Verify objects");
        await submit(page, "Start", { Bucket, "Read all content": true });
        await click(page, "Cancel verify");
        await submit(page, "Cancel job");
        await see(rowOf(jobs(page), "verify"), "cancelled");
        await s3.deleteObjects({ Bucket, Delete: { Objects } });
    },

    async "a lost connection takes the verdict away"(page) {
        await visit(page, "health");
        await page.route("**/api/admin/status", (route) => route.abort());
        await see(page.getByRole("alert"), "The server does not answer");
        assert.equal(await page.getByText(VERDICT).count(), 0);
        await page.unroute("**/api/admin/status");
        await see(page, VERDICT);
    },

    async "a watcher is offered no jobs to start, and a user without rights no Health"() {
        const watcher = await signIn(await createUser("health-watcher", allow(["ambry:GetStatus", "ambry:ListJobs"])));
        await visit(watcher, "health/jobs");
        await see(jobs(watcher), "verify");
        assert.equal(await jobs(watcher).getByRole("button").count(), 0);
        assert.equal(await watcher.getByRole("link", { name: "Workers" }).count(), 0);
        const other = await signIn(await createUser("health-outsider", allow("s3:*")));
        assert.equal(await other.getByRole("link", { name: "Health", exact: true }).count(), 0);
    },

    ...(cluster && clusterFlows),
};
