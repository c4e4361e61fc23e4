import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { uniqueBucket } from "../../node/checks.mjs";
import { card, click, fillIn, follow, inspect, see, signIn, submit, visit } from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, iam, put, s3 } from "../store.mjs";

const SECRET = "console-target-secret";

/** Gives the flow a server that is a webhook, and a store whose buckets all exist and are empty. */
const withServer = (flow) => async (page) => {
    const posts = new EventEmitter();
    const server = createServer(async (request, response) => {
        const body = await text(request);
        if (request.method === "POST") posts.emit("post", body, request.headers.authorization);
        if (body.includes("unwanted")) response.statusCode = 422;
        const listing = "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
        response.end(request.method === "GET" ? listing : "");
    }).listen(0, "127.0.0.1");
    await once(server, "listening");
    const nextPost = () => once(posts, "post", { signal: AbortSignal.timeout(60_000) });
    await flow(page, `http://127.0.0.1:${server.address().port}`, nextPost).finally(() =>
        server.close().closeAllConnections(),
    );
};

const rowOf = (page, name) => card(page, "Defined targets").getByRole("listitem").filter({ hasText: name });

async function addTarget(page, values, secretField) {
    await visit(page, "targets");
    await click(page, "Add target");
    await fillIn(page.getByRole("dialog"), { ...values, [secretField]: SECRET });
    assert.equal(await page.getByLabel(secretField, { exact: true }).getAttribute("type"), "password");
    await submit(page, "Save");
    await rowOf(page, values.Name).waitFor();
    assert.ok(!(await page.content()).includes(SECRET));
}

async function removeTarget(page, name) {
    await visit(page, "targets");
    await click(rowOf(page, name), "Remove");
    await submit(page, "Remove", { [`Type ${name} to confirm`]: name });
    await rowOf(page, name).waitFor({ state: "detached" });
}

export default {
    "a webhook gets a bucket's events, and the feed shows a key as text": withServer(
        async (page, endpoint, nextPost) => {
            const [Bucket, Name] = [uniqueBucket("events"), "console-hook"];
            await createBucket(Bucket);
            await addTarget(page, { Name, Type: "webhook", endpoint }, "auth_token");
            const [[, authorization]] = await Promise.all([nextPost(), click(rowOf(page, Name), "Send test event")]);
            assert.equal(authorization, `Bearer ${SECRET}`);

            await visit(page, `buckets/${Bucket}/settings`);
            await click(page, "Add event rule");
            await submit(page, "Save", { Target: Name, Prefix: "<img" });
            await see(card(page, "Events"), "prefix <img");

            await visit(page, "targets");
            await card(page, "Latest changes").waitFor();
            const [[event]] = await Promise.all([nextPost(), put(Bucket, { [HOSTILE]: "text" })]);
            assert.match(event, /ObjectCreated:Put/);
            await see(card(page, "Latest changes"), HOSTILE);
            assert.equal(await page.locator("main img").count(), 0);
            await inspect(page, "targets");
            await click(rowOf(page, Name), "Replay");
            await Promise.all([nextPost(), submit(page, "Replay")]);

            await put(Bucket, { "<img unwanted>": "text" });
            await see(rowOf(page, Name), "Set aside");
            await follow(rowOf(page, Name), "Failed items");
            await see(card(page, "Failed items"), `${Bucket}/<img unwanted>`);
            await inspect(page, "target-items");
            await click(page, "Retry all");
            await see(page, "1 set aside");
            await click(page, "Skip");
            await submit(page, "Skip");
            await see(card(page, "Failed items"), "No item has failed.");

            await visit(page, `buckets/${Bucket}/settings`);
            await click(page, `Remove the event rule for ${Name}`);
            await submit(page, "Remove");
            assert.equal((await s3.getBucketNotificationConfiguration({ Bucket })).QueueConfigurations, undefined);
            await removeTarget(page, Name);
        },
    ),

    "a replication rule is added, counted and removed": withServer(async (page, endpoint) => {
        const [Bucket, Name] = [uniqueBucket("source"), "console-store"];
        await createBucket(Bucket, {}, { versioned: true });
        await addTarget(page, { Name, Type: "s3", endpoint, access_key: "key", region: "us-east-1" }, "secret_key");
        await visit(page, `buckets/${Bucket}/settings`);
        await click(page, "Add replication rule");
        await submit(page, "Save", { Target: Name, "Destination bucket": "copies" });
        const { Role, Rules } = (await s3.getBucketReplication({ Bucket })).ReplicationConfiguration;
        assert.deepEqual([Role.split("/")[1], Rules[0].Destination.Bucket], [Name, "arn:aws:s3:::copies"]);
        await click(page, "Count versions");
        await see(card(page, "Replication"), "The count is complete.");
        await inspect(page, "bucket-replication");
        await click(page, `Remove the replication to ${Name}/copies`);
        await submit(page, "Remove");
        await assert.rejects(s3.getBucketReplication({ Bucket }), { name: "ReplicationConfigurationNotFoundError" });
        await removeTarget(page, Name);
    }),

    async "a rule that would be refused is shown, and can be confirmed"() {
        const operator = await signIn(await createUser("rule-operator", allow("ambry:*")));
        const deniedRules = [{ bucket: "photos", problem: "its author <b>ann</b> no longer exists" }];
        const target = { name: "far", type: "s3", settings: {}, arns: [], buckets: [], backlog: 0, lagSeconds: 0 };
        const json = { targets: [{ ...target, deniedRules }], types: [] };
        await operator.route(/api.*\/targets$/, (route) => route.fulfill({ json }));
        await operator.route(/\/confirm$/, (route) => route.fulfill({ body: "done" }));
        await follow(operator, "Targets");
        await see(card(operator, "Defined targets"), "<b>ann</b>");
        await click(operator, "Confirm rules");
        await Promise.all([operator.waitForRequest(/photos\/replication\/confirm$/), submit(operator, "Confirm")]);
    },

    async "a watcher of targets is offered no change"() {
        const watcher = await signIn(await createUser("target-watcher", allow("ambry:ListTargets")));
        await follow(watcher, "Targets");
        await card(watcher, "Defined targets").waitFor();
        assert.equal(await watcher.getByRole("main").getByRole("button").count(), 0);
    },

    async "a stream of the feed ends with its session"() {
        const keys = await createUser("follower", allow(["ambry:ReadFeed", "ambry:EnableFeed"]));
        const page = await signIn(keys);
        await page.evaluate(async () => {
            const { send } = await import(new URL("js/kit/api.js", location).href);
            await send("POST", "admin/feed/enable");
            (await send("GET", "admin/feed/records")).text().catch(() => (window.isCutOff = true));
        });
        await iam.updateAccessKey({ UserName: "follower", AccessKeyId: keys.accessKeyId, Status: "Inactive" });
        await page.waitForFunction(() => window.isCutOff);
    },
};
