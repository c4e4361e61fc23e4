import assert from "node:assert/strict";
import { click, finished, follow, inspect, listed, see, signIn, tick, visit } from "../browser.mjs";
import { choose, downloaded, unzip } from "../files.mjs";
import { allow, createBucket, createUser, iam, textOf } from "../store.mjs";

const [Bucket, ARN] = ["homes", "arn:aws:s3:::homes"];
const buttonsOf = async (page) => (await page.locator("main button:visible").allTextContents()).filter(Boolean);
let page;

export default {
    async "a user with one prefix finds it and works there"() {
        await createBucket(Bucket, { "designer/draft": "mine", "designer/sealed": "closed", "other/diary": "theirs" });
        page = await signIn(
            await createUser(
                "designer",
                allow("s3:ListBucket", ARN, { StringLike: { "s3:prefix": "${aws:username}/*" } }),
                allow(["s3:GetObject", "s3:PutObject"], ARN + "/${aws:username}/*"),
                { Effect: "Deny", Action: "s3:GetObject", Resource: `${ARN}/*/sealed` },
            ),
        );
        await see(page, "Read and write in some folders");
        await inspect(page, "restricted-buckets");
        assert.deepEqual(await buttonsOf(page), ["Open a path"]);
        await follow(page, Bucket);
        await choose(page, { sketch: "new" });
        await finished(page, "Uploaded 1 file");
        assert.deepEqual(await listed(page), ["draft", "sealed", "sketch"]);
        assert.equal(await textOf(Bucket, "designer/sketch"), "new");
    },

    async "forbidden actions are not offered, and an archive names what it lacks"() {
        assert.deepEqual(await page.getByRole("navigation", { name: "Main" }).getByRole("link").allTextContents(), [
            "Buckets",
        ]);
        await tick(page, "draft", "sealed");
        assert.deepEqual(await buttonsOf(page), ["More", "Upload", "Download", "Copy", "Name", "Size", "Modified"]);
        assert.deepEqual(await unzip(await downloaded(page, () => click(page, "Download"))), {
            draft: "mine",
            "NOT-INCLUDED.txt": "AccessDenied\tsealed\n",
        });
    },

    async "typed addresses outside the prefix show nothing"() {
        await visit(page, `buckets/${Bucket}`, { prefix: "other/" });
        await see(page, "You may not list this folder.");
        await inspect(page, "refused-folder", { isRefused: true });
        await visit(page, `buckets/${Bucket}/object`, { key: "other/diary" });
        await see(page, "You may not read this object");
        await visit(page, "health");
        await see(page, "Not found");
    },

    async "a removed policy applies to the open session"() {
        await iam.deleteUserPolicy({ UserName: "designer", PolicyName: "own" });
        await visit(page, `buckets/${Bucket}`, { prefix: "designer/" });
        await see(page, "You may not list this folder.");
    },

    async "a user who may only write can upload"() {
        const sender = await signIn(await createUser("sender", allow("s3:PutObject", `${ARN}/inbox/*`)));
        await follow(sender, "inbox/");
        await choose(sender, { scan: "sent" });
        await finished(sender, "Uploaded 1 file");
        assert.equal(await textOf(Bucket, "inbox/scan"), "sent");
    },
};
