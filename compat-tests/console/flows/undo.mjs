import assert from "node:assert/strict";
import {
    card,
    click,
    fillIn,
    finished,
    follow,
    inspect,
    see,
    settled,
    signIn,
    submit,
    tick,
    visit,
} from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, iam, keysOf, policy, put, s3, s3As, textOf } from "../store.mjs";

const Bucket = "undone";
const ODD = `a+b ${HOSTILE}`;
let careless;

const rowsOf = (page) => page.locator("tbody tr");
const placesOf = (page) => rowsOf(page).getByRole("link").allTextContents();

async function open(page, name) {
    await follow(page, name);
    await page.getByRole("link", { name: "All deletions" }).waitFor();
    await settled(page);
}

const deleteAs = (keys, bucket, names) =>
    s3As(keys).deleteObjects({ Bucket: bucket, Delete: { Objects: names.map((Key) => ({ Key })) } });

export default {
    async "a deletion is undone at once, and an earlier one stays"(page) {
        await createBucket(Bucket, { "docs/a": "1", "docs/old": "2", "docs/older": "0", [ODD]: "3", plan: "first" });
        careless = await createUser("careless", allow("s3:*"));
        await deleteAs(careless, Bucket, ["docs/old", "docs/older"]);
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "docs/", ODD);
        await click(page, "Delete");
        await see(page, "You can restore this for 7 days");
        await submit(page, "Delete", { "Type delete to confirm": "delete" });
        await see(page.locator("#tasks"), "Delete docs/ and 1 more");
        await click(page, "Undo");
        await finished(page, "Restored 2 objects");
        assert.deepEqual(await keysOf(Bucket), [ODD, "docs/a", "plan"]);
    },

    async "events are listed newest first, and a restore takes only its own"(page) {
        await put(Bucket, { "docs/b": "4" });
        await deleteAs(await createUser("tidy", allow("s3:*")), Bucket, ["docs/b"]);
        await put(Bucket, { plan: "second" });
        await visit(page, `buckets/${Bucket}/deleted`);
        assert.deepEqual(await placesOf(page), ["plan", "docs/b", "docs/"]);
        assert.match(await rowsOf(page).last().innerText(), /2 objects.*careless.*(Today|Yesterday), .*Restore/s);
        await inspect(page, "recently-deleted");
        await tick(page, "docs/", "plan");
        await click(page, "Restore");
        await see(page, "Restore 3 objects");
        await submit(page, "Restore");
        await finished(page, "Restored 3 objects");
        assert.deepEqual(await keysOf(Bucket), [ODD, "docs/a", "docs/old", "docs/older", "plan"]);
        assert.equal(await textOf(Bucket, "plan"), "first");
        await visit(page, `buckets/${Bucket}/deleted`);
        assert.ok(!(await placesOf(page)).includes("docs/"));
    },

    async "an event's objects are restored and erased one by one"(page) {
        await open(page, "docs/b");
        await click(page, "Restore docs/b");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
        assert.equal(await textOf(Bucket, "docs/b"), "4");
        await tick(page, "docs/b");
        await inspect(page, "deleted-objects");
        await click(page, "Erase");
        await submit(page, "Erase");
        await finished(page, "Erased 1 object");
        await visit(page, `buckets/${Bucket}/deleted`);
        await fillIn(page, { "Folder, or start of a key": "docs/old" });
        await click(page, "Erase all");
        await submit(page, "Erase", { "Type erase to confirm": "erase" });
        await finished(page, "Erased 2 objects");
    },

    async "a user with only S3 rights reads who can restore, and the ready policy lets it"(root) {
        await visit(root, `buckets/${Bucket}/settings`);
        await click(card(root, "Undo"), "Edit");
        await submit(root, "Save", { "Keep deleted objects for": "3d" });
        await see(card(root, "Undo"), "for 3 days");
        const page = await signIn(careless);
        await visit(page, `buckets/${Bucket}/settings`);
        await click(page, "Empty bucket");
        await see(page, "An administrator can restore the objects and versions for 3 days");
        await click(page, "Cancel");
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "plan");
        assert.equal(await page.getByRole("link", { name: "Recently deleted" }).count(), 0);
        await click(page, "Delete");
        await see(page, "An administrator can restore this for 3 days");
        await submit(page, "Delete");
        await finished(page, "Deleted 1 item");
        await iam.attachUserPolicy({ UserName: "careless", PolicyArn: "arn:aws:iam::aws:policy/AmbryUndoAccess" });
        await visit(page, `buckets/${Bucket}/deleted`, { prefix: "plan" });
        assert.equal(await page.getByRole("button", { name: "Erase all" }).count(), 0);
        await click(rowsOf(page).first(), "Restore plan");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
    },

    async "a restore names what it leaves out, and ACLs return on request"(page) {
        const Bucket = "left-out";
        await s3.createBucket({ Bucket, ObjectOwnership: "ObjectWriter" });
        await put(Bucket, { secret: "1" });
        await s3.deleteObject({ Bucket, Key: "secret" });
        await visit(page, `buckets/${Bucket}`);
        const Policy = policy({ ...allow("s3:GetObject", `arn:aws:s3:::${Bucket}/*`), Principal: "*" });
        await s3.putBucketPolicy({ Bucket, Policy });
        await s3.putObject({ Bucket, Key: "shared", Body: "2", ACL: "authenticated-read" });
        await deleteAs(careless, Bucket, ["shared"]);
        await visit(page, `buckets/${Bucket}/deleted`);
        await tick(page, "secret", "shared");
        await click(page, "Restore");
        await submit(page, "Restore");
        await see(page.locator("#tasks"), "secret: Not restored, because it was deleted before the bucket became");
        await see(page.locator("#tasks"), "shared: The ACL was not restored");
        await inspect(page, "restore-left-out");
        await finished(page, "Restored 1 object");
        await follow(page, "Show restored");
        await click(page, "Restore ACLs");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
        assert.deepEqual(await keysOf(Bucket), ["shared"]);
        assert.equal((await s3.getObjectAcl({ Bucket, Key: "shared" })).Grants.length, 2);
        await open(page, "secret");
        await click(page, "Restore secret");
        await see(page.getByRole("dialog"), "This bucket is public");
    },

    async "a folder of 10,000 objects is one event"(page) {
        const others = ["reports/q1.pdf", "reports/q2.pdf", "reports/q3.pdf", "notes.txt", "site/index.html"];
        const keys = Array.from({ length: 10_000 }, (_, i) => `photos/2026/${(i % 12) + 1}/IMG_${i}.jpg`).sort();
        await createBucket("family", Object.fromEntries(others.map((key) => [key, key.repeat(999)])));
        for (let i = 0; i < keys.length; i += 50)
            await Promise.all(keys.slice(i, i + 50).map((key) => put("family", { [key]: key.repeat(99) })));
        const [ann, backup] = [await createUser("ann", allow("s3:*")), await createUser("nightly-sync", allow("s3:*"))];
        await deleteAs(ann, "family", others.slice(0, 3));
        for (let i = 0; i < keys.length; i += 1000) await deleteAs(backup, "family", keys.slice(i, i + 1000));
        await s3.deleteObject({ Bucket: "family", Key: "notes.txt" });
        await s3As(ann).putObject({ Bucket: "family", Key: "site/index.html", Body: "new" });
        await visit(page, "buckets/family/deleted");
        assert.deepEqual(await placesOf(page), ["site/index.html", "notes.txt", "photos/2026/", "reports/"]);
        await inspect(page, "deleted-folder");
        await click(page, "Restore photos/2026/");
        await see(page, "Restore 10,000 objects");
        await inspect(page, "deleted-folder-restore");
        await submit(page, "Restore");
        await finished(page, "Restored 10,000 objects");
        assert.deepEqual(await keysOf("family", "r"), []);
        assert.equal(await textOf("family", keys.at(-1)), keys.at(-1).repeat(99));
    },

    async "a deleted bucket comes back, and one action gives the space back"(page) {
        for (const Key of await keysOf(Bucket)) await s3.deleteObject({ Bucket, Key });
        await visit(page, `buckets/${Bucket}/settings`);
        await click(page, "Delete bucket");
        await see(page, "You can restore the bucket for 3 days");
        await submit(page, "Delete", { [`Type ${Bucket} to confirm`]: Bucket });
        await follow(page, "Deleted buckets");
        await click(page, `Restore ${Bucket}`);
        await inspect(page, "restore-bucket");
        await submit(page, "Restore");
        await finished(page, "Restored 6 objects");
        await see(page, "restored or created again");
        assert.equal(await page.getByRole("button", { name: `Restore ${Bucket}` }).count(), 0);
        await follow(page, "Health");
        await see(card(page, "Space"), "Undo reaches back to");
        await inspect(page, "space");
        await click(page, "Give the space back");
        await submit(page, "Erase", { "Type erase to confirm": "erase" });
        await finished(page, "Erased");
        await see(card(page, "Space"), "in 0 objects");
        assert.equal(await textOf(Bucket, "plan"), "first");
    },
};
