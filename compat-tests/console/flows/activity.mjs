import assert from "node:assert/strict";
import { card, click, fillIn, follow, inspect, see, settled, signIn, submit, tick, visit } from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, put, s3, s3As } from "../store.mjs";

const Bucket = "watched";
const nextPoll = (page) => page.waitForResponse(/activity\/trace/);
let cleaner;

async function apply(page, values) {
    const shown = await page.locator("h1").elementHandle();
    await fillIn(page, values);
    await click(page, "Apply");
    await page.waitForFunction((old) => !old.isConnected, shown);
    await settled(page);
}

export default {
    async "the live trace filters, and a pause loses no request"(page) {
        await createBucket(Bucket);
        await follow(page, "Activity");
        await see(page, "Live requests");
        await apply(page, { Bucket, "Key or prefix": "in/" });
        await put(Bucket, { "out/other": "x", [`in/${HOSTILE}`]: "x" });
        await assert.rejects(s3.getObject({ Bucket, Key: "in/missing" }));
        await see(page, HOSTILE);
        await see(page, "NoSuchKey");
        await click(page, "Pause");
        await put(Bucket, { "in/later": "x" });
        for (let polls = 0; polls < 3; polls++) await nextPoll(page);
        assert.equal(await page.getByText(/in\/later|out\/other/).count(), 0);
        await click(page, "Resume");
        await see(page, "in/later");
        await inspect(page, "activity-live");
        const other = await signIn();
        await visit(other, `buckets/${Bucket}`);
        await tick(other, "in/");
        await click(other, "Download");
        await see(page.locator("tbody tr", { hasText: "in/later" }), "GetObject");
    },

    async "top names the busiest principal first"(page) {
        cleaner = await createUser("cleaner", allow("s3:*", `arn:aws:s3:::${Bucket}/*`));
        await visit(page, "activity/top", { bucket: Bucket });
        for (const client of [s3, ...Array(5).fill(s3As(cleaner))])
            await client.headObject({ Bucket, Key: "in/later" });
        await see(page.locator("tbody tr").first(), "cleaner");
        await click(page, "Pause");
        await inspect(page, "activity-top");
    },

    async "the log shows who deleted one key of many"(page) {
        const Objects = Array.from({ length: 120 }, (_, i) => ({ Key: `reports/${i}.pdf` }));
        await s3As(cleaner).deleteObjects({ Bucket, Delete: { Objects } });
        await follow(page, "Access log");
        await click(page, "Show older");
        await see(page, "CreateBucket");
        await apply(page, { "Key or prefix": "reports/77", Period: "Last hour" });
        await inspect(page, "activity-log");
        await page.getByRole("button", { name: /^Details of DeleteObjects/ }).click();
        await see(page.getByRole("dialog"), cleaner.accessKeyId);
        await inspect(page, "activity-record");
        await click(page, "Done");
    },

    async "server access logging is enabled together with the target's policy"(page) {
        await createBucket("watched-logs");
        await visit(page, `buckets/${Bucket}/settings`);
        await card(page, "Server access logging").getByRole("button").click();
        await submit(page, "Save", { "Target bucket": "watched-logs" });
        assert.equal((await s3.getBucketLogging({ Bucket })).LoggingEnabled.TargetPrefix, "watched/");
        assert.match(
            (await s3.getBucketPolicy({ Bucket: "watched-logs" })).Policy,
            /logging\.s3.*watched-logs\/watched/,
        );
        await s3.putBucketLogging({ Bucket, BucketLoggingStatus: {} });
    },

    async "an inventory is added, edited, run and removed"(page) {
        const press = (name) => card(page, "Inventory").getByRole("button", { name }).click();
        const listed = async () => (await s3.listBucketInventoryConfigurations({ Bucket })).InventoryConfigurationList;
        await visit(page, `buckets/${Bucket}/settings`);
        await press("Add");
        await submit(page, "Save", { Name: "daily", "Destination bucket": "watched-logs" });
        assert.match((await s3.getBucketPolicy({ Bucket: "watched-logs" })).Policy, /"s3\.amazonaws\.com"/);
        await press("Edit");
        await submit(page, "Save", { "Destination prefix": "<b>lists" });
        await see(page, "watched-logs/<b>lists");
        assert.equal((await listed())[0].OptionalFields.length, 5);
        await press("Run now");
        await submit(page, "Run now");
        await press("Remove");
        await submit(page, "Remove");
        assert.deepEqual((await listed()) ?? [], []);
    },

    async "a rate limit is added, edited and removed"(page) {
        await visit(page, "activity/rate-limits");
        await click(page, "Add rate limit");
        await page.getByRole("dialog").getByLabel("Applies to").selectOption("bucket");
        await submit(page, "Save", { Name: Bucket, "Download a second": "10MiB" });
        await click(page, `Edit ${Bucket}`);
        await submit(page, "Save", { "Requests a second": "750" });
        await see(page, "750/s");
        await inspect(page, "activity-rate-limits");
        await click(page, `Remove ${Bucket}`);
        await submit(page, "Remove");
        await see(page, "There are no rate limits.");
    },

    async "a user without the right is not offered the page"() {
        const page = await signIn(cleaner);
        assert.equal(await page.getByRole("link", { name: "Activity" }).count(), 0);
    },
};
