import assert from "node:assert/strict";
import { card, click, finished, follow, inspect, see, signIn, submit, tick, visit } from "../browser.mjs";
import { allow, createBucket, createUser, HOSTILE, keysOf, put, s3, s3As, textOf } from "../store.mjs";

const Bucket = "undone";
const ODD = `a+b ${HOSTILE}`;
let careless;

export default {
    async "a deletion is undone at once, and an earlier one stays"(page) {
        await createBucket(Bucket, { "docs/a": "1", "docs/old": "2", [ODD]: "3", plan: "first" });
        careless = await createUser("careless", allow("s3:*"));
        await s3As(careless).deleteObject({ Bucket, Key: "docs/old" });
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "docs/", ODD);
        await click(page, "Delete");
        await see(page, "You can undo this for 7");
        await submit(page, "Delete", { "Type delete to confirm": "delete" });
        await click(page, "Undo");
        await finished(page, "Restored 2 objects");
        assert.deepEqual(await keysOf(Bucket), [ODD, "docs/a", "plan"]);
    },

    async "the list names who deleted an object, and restores and erases"(page) {
        await put(Bucket, { plan: "second" });
        await follow(page, "Recently deleted");
        await see(page.getByRole("row").filter({ hasText: "docs/old" }), "careless");
        await inspect(page, "recently-deleted");
        await click(page, "Restore plan");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
        assert.equal(await textOf(Bucket, "plan"), "first");
        await click(page, `Erase ${ODD}`);
        await submit(page, "Erase");
        await finished(page, "Erased 1 object");
        await click(page, "Restore all");
        await submit(page, "Restore");
        await finished(page, "Restored 1 object");
        assert.equal(await textOf(Bucket, "docs/old"), "2");
    },

    async "a user with only S3 rights is offered no undo"() {
        const page = await signIn(careless);
        await visit(page, `buckets/${Bucket}`);
        await tick(page, "plan");
        assert.equal(await page.getByRole("link", { name: "Recently deleted" }).count(), 0);
        await click(page, "Delete");
        await see(page, "You cannot undo this.");
    },

    async "a deleted bucket comes back, and one action gives the space back"(page) {
        for (const Key of await keysOf(Bucket)) await s3.deleteObject({ Bucket, Key });
        await s3.deleteBucket({ Bucket });
        await visit(page, "buckets");
        await follow(page, "Deleted buckets");
        await click(page, `Restore ${Bucket}`);
        await submit(page, "Restore");
        await finished(page, "Restored 4 objects");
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
