// Four kinds of people do their daily tasks through a load balancer. The flows have a cluster of their own.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { S3 } from "@aws-sdk/client-s3";
import { content, credentials, MIB, region } from "../../node/checks.mjs";
import {
    card,
    click,
    fillIn,
    finished,
    follow,
    fromMenu,
    inspect,
    isShort,
    newPage,
    see,
    settled,
    submit,
    tick,
    visit,
} from "../browser.mjs";
import { choose, downloaded, unzip } from "../files.mjs";
import { isNginxInstalled } from "../servers.mjs";
import { act, sections, soon, takeKey } from "../steps.mjs";
import { allow, policy } from "../store.mjs";
import { startSite, stopSite } from "../team-site.mjs";

const Bucket = "team";
const DEVELOPERS = "cn=dev,ou=groups,dc=example,dc=org";
const DENIED = { name: "AccessDenied" };
const JOB = { accessKeyId: "pat-backup", secretAccessKey: "chosen-by-pat-herself" };
const ALICE = "dn: uid=alice,ou=people,dc=example,dc=org";
let site, root, admin, pat, olga, alice;

const s3As = (keys, endpoint = site.origin) =>
    new S3({ endpoint, region, credentials: { ...keys }, forcePathStyle: true });
const head = (keys, Key) => s3As(keys).headObject({ Bucket, Key });
const write = (keys) => s3As(keys).putObject({ Bucket, Key: "by-a-program", Body: "x" });

async function enter(name, password = `${name}-password`, url = site.ui) {
    const page = await newPage();
    await page.goto(url);
    await page.getByLabel("access key").fill(name);
    await page.getByLabel("secret key").fill(password);
    await click(page, "Sign in");
    await page.getByRole("navigation", { name: "Main" }).waitFor();
    await settled(page);
    return page;
}

/** Begins at a link into the console. */
async function enterBySso(login, link = "") {
    const page = await newPage();
    await page.goto(site.ui + link);
    await inspect(page, "team-sign-in");
    assert.equal(await page.getByText("root keys").count(), 0);
    await page.locator(".btn-primary", { hasText: "Continue with Company SSO" }).click();
    await page.locator("[name=login]").fill(login);
    await page.locator("[name=password]").fill("any");
    await click(page, "Sign-in");
    await click(page, "Continue");
    return page;
}

const changeDirectory = (...lines) =>
    execFileSync(
        "ldapmodify",
        ["-x", "-H", site.ldap, "-D", "cn=manager,dc=example,dc=org", "-w", "manager-password"],
        {
            input: lines.join("\n") + "\n",
        },
    );

async function addUser(page, Name, more) {
    await visit(page, "people/users");
    await act(page, "Create user", "Create", { Name, Password: `${Name}-password`, ...more });
    await page.getByRole("heading", { name: Name }).waitFor();
}

/** Uploads, shares, downloads an archive and deletes, in a folder of that name. */
async function workWithFiles(page, name) {
    const machines = new Set();
    page.on("response", (answer) => answer.ok() && machines.add(answer.headers()["x-machine"]));
    assert.deepEqual(await sections(page), ["Buckets", "Access keys"]);
    await visit(page, `buckets/${Bucket}`, { prefix: `${name}/` });
    await choose(page, { memo: name, draft: "old" });
    await finished(page, "Uploaded 2 files");
    await click(page, "Share memo");
    assert.equal(await (await fetch(await page.getByLabel("Link", { exact: true }).inputValue())).text(), name);
    await click(page, "Done");
    await tick(page, "draft", "memo");
    assert.deepEqual(await unzip(await downloaded(page, () => click(page, "Download"))), { draft: "old", memo: name });
    await page.reload();
    await tick(page, "draft");
    await act(page, "Delete", "Delete");
    await finished(page, "Deleted 1 item");
    await fillIn(page, { "Find by any part of the name": "emo" });
    await click(page, "Search");
    await see(page, /^1 object, /);
    machines.delete(undefined);
    assert.equal(machines.size, 3);
}

async function makeKey(page, name) {
    await follow(page, "Access keys");
    await act(page, "Create key", "Create", { Name: `laptop of ${name}` });
    const keys = await takeKey(page);
    await soon(() => head(keys, `${name}/memo`));
    await inspect(page, `team-keys-of-${name}`);
    return keys;
}

/** A link of a person of the directory outlasts her sign-in, and ends with all her links. */
async function revokeLongLink(page) {
    await visit(page, `buckets/${Bucket}`, { prefix: "alice/" });
    await click(page, "Share memo");
    await settled(page);
    const [answer] = await Promise.all([page.waitForResponse(/api\/share/), fillIn(page, { "Valid for": "7 days" })]);
    const { url, expiresAt } = await answer.json();
    assert.equal(Math.round((Date.parse(expiresAt) - Date.now()) / 3_600_000), 7 * 24);
    await click(page, "Done");
    await click(page, "alice");
    await click(page, "Sign out");
    await see(page, "Sign in to");
    assert.equal(await (await fetch(url)).text(), "alice");
    await act(await enter("alice"), ["alice", "Revoke share links"], "Revoke", { "All my links": true });
    await soon(async () => assert.equal((await fetch(url)).status, 400));
}

const flows = {
    async "the root adds an administrator and a watcher, who get their pages and no others"() {
        site = await startSite();
        root = await enter(credentials.accessKeyId, credentials.secretAccessKey, site.origin);
        await addUser(root, "ada", { Policy: "consoleAdmin (built in)" });
        await addUser(root, "dan", { Policy: "diagnostics (built in)" });
        const watcher = await enter("dan");
        assert.deepEqual(await sections(watcher), ["Buckets", "Access keys", "Activity", "Health"]);
        await watcher.context().close();
        admin = await enter("ada");
        await visit(admin, "people");
        assert.deepEqual(await admin.getByRole("navigation", { name: "People" }).getByRole("link").allTextContents(), [
            "Users",
            "Groups",
            "Policies",
            "Sign-on",
        ]);
        for (const name of await sections(admin)) {
            await follow(admin.getByRole("navigation", { name: "Main" }), name);
            await admin.getByRole("heading", { name, level: 1 }).waitFor();
            await settled(admin);
            assert.deepEqual(await admin.getByRole("alert").allTextContents(), [], name);
        }
        await inspect(admin, "team-health");
    },

    async "the administrator makes a bucket, a policy, a group and a user"() {
        await visit(admin, "buckets");
        await act(admin, "Create bucket", "Create", { Name: Bucket });
        await visit(admin, "people/policies");
        await act(admin, "Create policy", "Create", {
            Name: "team-files",
            Policy: policy(allow("s3:*", `arn:aws:s3:::${Bucket}*`)),
        });
        await visit(admin, "people/groups");
        await act(admin, "Create group", "Create", { Name: "staff", Policy: "team-files" });
        await addUser(admin, "pat", { Group: "staff" });
        await assert.rejects(addUser(admin, "pat", { Password: "another-password" }), /already exists/);
        await click(admin, "Cancel");
        await inspect(admin, "team-users");
    },

    async "a user works with files, limits a key and changes the password"() {
        pat = await enter("pat");
        await workWithFiles(pat, "pat");
        await visit(pat, `buckets/${Bucket}`, { prefix: "pat/" });
        await choose(pat, { parts: content(9 * MIB, 3) });
        await finished(pat, "Uploaded 1 file");
        await follow(pat, "Access keys");
        await click(pat, "Create key");
        await pat.getByText("Choose the keys yourself").click();
        await fillIn(pat.getByRole("dialog"), {
            Name: "backup",
            Expires: "2099-01-01T12:00",
            "Limit it with a policy": true,
            Policy: policy(allow("s3:GetObject", "arn:aws:s3:::*")),
            "Own access key": JOB.accessKeyId,
            "Own secret key": JOB.secretAccessKey,
        });
        await inspect(pat, "team-service-account");
        await submit(pat, "Create");
        assert.deepEqual(await takeKey(pat), JOB);
        await act(pat, "Edit pat-backup", "Save", { Description: "every night" });
        await see(pat, "with a policy, until 2099-01-01 12:00");
        await soon(() => head(JOB, "pat/parts"));
        await assert.rejects(write(JOB), DENIED);
        await act(pat, "Edit pat-backup", "Save", { "Limit it with a policy": false });
        await soon(() => write(JOB));

        const next = { "New password": "a-better-password", "New password again": "a-better-password" };
        await assert.rejects(
            act(pat, ["pat", "Change password"], "Save", { "Current password": "forgotten", ...next }),
            /is wrong/,
        );
        await submit(pat, "Save", { "Current password": "pat-password" });
        await soon(() => write({ accessKeyId: "pat", secretAccessKey: "a-better-password" }));
        await pat.reload();
        await see(pat, "every night");
    },

    async "a person of the OIDC provider works with files, makes a key and signs out everywhere"() {
        const page = await enterBySso("olga", "#/keys");
        await page.getByRole("heading", { name: "Access keys" }).waitFor();
        await workWithFiles(page, "olga");
        const keys = await makeKey(page, "olga");

        const { name, value } = (await page.context().cookies()).find((one) => one.name.startsWith("ambry-session"));
        const headers = {
            Cookie: `${name}=${value}`,
            "X-Console-Token": await page.evaluate(() => history.state.token),
        };
        const statuses = () =>
            Promise.all(
                site.machines.map(async (one) => (await fetch(`${one.console}api/buckets`, { headers })).status),
            );
        assert.deepEqual(await statuses(), [200, 200, 200]);
        await click(page, "olga");
        await click(page, "Sign out");
        await see(page, "Sign in to");
        assert.deepEqual(await statuses(), [401, 401, 401]);
        await write(keys);
        olga = keys;
    },

    async "a refused sign-on names the claim, outside the URL"() {
        const page = await enterBySso("guest");
        await see(page, `The claim policy has '"><b>visitors'`);
        assert.equal(page.url(), `${site.ui}console/`);
        await inspect(page, "team-refused");
        await page.context().close();
    },

    async "the administrator sees and tests the sign-on settings, without their secrets"() {
        const [answer] = await Promise.all([admin.waitForResponse(/api\/sign-on/), visit(admin, "people/sign-on")]);
        assert.doesNotMatch(await answer.text(), /of-the-client|lookup-password/);
        for (const [title, result] of [
            ["Directory (LDAP)", "The directory answers"],
            ["Single sign-on: Company SSO", "The provider answers"],
            ["Single sign-on: Partner SSO", /The test failed: .*invalid_client/],
        ]) {
            await click(card(admin, title), "Test");
            await see(card(admin, title), result);
        }
        await inspect(admin, "team-sign-on");
        const statusOf = (method) =>
            fetch("api/sign-on", { method, headers: { "X-Console-Token": history.state.token } }).then(
                (one) => one.status,
            );
        for (const method of ["GET", "POST"]) assert.equal(await pat.evaluate(statusOf, method), 403);
    },

    async "a person of the directory gets the policy of a group, and the key loses it again"() {
        await visit(admin, "people/directory");
        await act(admin, "Attach policy", "Attach", { "Distinguished name": DEVELOPERS, Policy: "team-files" });
        await inspect(admin, "team-directory");
        const page = await enter("alice");
        await workWithFiles(page, "alice");
        const keys = (alice = await makeKey(page, "alice"));
        await revokeLongLink(page);
        await act(admin, `Detach team-files from ${DEVELOPERS}`, "Detach");
        await soon(() => assert.rejects(write(keys), DENIED));
        await visit(admin, "keys");
        for (const name of ["laptop of alice", "laptop of olga", "pat-backup"]) await see(admin, name);
        await inspect(admin, "team-keys-of-all");
    },

    async "one list has all people, and a lock-out names whom it has matched"() {
        await visit(admin, "people/users");
        for (const [name, kind] of Object.entries({ pat: "Local", alice: "Directory", olga: "Single sign-on" }))
            await see(admin.locator("tr", { hasText: name }), kind);
        await inspect(admin, "team-people");
        await follow(admin, "olga");
        await see(admin, "laptop of olga");
        await act(admin, "Create key", "Create", { Name: "spare" });
        await takeKey(admin);
        await act(admin, "Disable user", "Disable");
        await see(admin.locator("#notices"), /#olga.* 2 keys/);
        await soon(() => assert.rejects(write(olga)));
        await inspect(admin, "team-person-oidc");
        await click(admin, "Enable user");
        await soon(() => write(olga));
        await visit(admin, "people/disabled");
        await act(admin, "Disable somebody", "Disable", { Name: "ldap#alise" });
        await see(admin.locator("#notices"), "warning: ");
        await inspect(admin, "team-locked-out");
        await admin.evaluate(() => document.querySelectorAll("#notices .btn-close").forEach((one) => one.click()));
    },

    async "a person whose entry was made anew is suspended until it is adopted"() {
        await visit(admin, "people/users");
        await follow(admin, "alice");
        await act(admin, "Attach policy", "Attach", { Policy: "team-files" });
        await soon(() => write(alice));
        changeDirectory(ALICE, "changetype: delete");
        changeDirectory(ALICE, "changetype: add", "objectClass: inetOrgPerson", "uid: alice", "cn: alice", "sn: alice");
        await visit(admin, "people/sign-on");
        await click(admin, "Check people now");
        await see(admin, "Adopt the new entries only if");
        await inspect(admin, "team-adoption");
        await click(admin, "Leave them suspended");
        await soon(() => assert.rejects(write(alice)));
        await visit(admin, "people/users");
        await see(admin.locator("tr", { hasText: "alice" }), "Suspended");
        await inspect(admin, "team-people-suspended");
        await follow(admin, "alice");
        await see(admin, "Suspended since");
        await inspect(admin, "team-person-ldap");
        await act(admin, "Check people now", "Adopt the new entries");
        await see(admin, "1 resumed");
        await soon(() => write(alice));
        await act(admin, ["More", "Remove with all keys"], "Remove");
        await soon(() => assert.rejects(write(alice), { name: "InvalidAccessKeyId" }));
    },

    async "a stored page has no origin, also for a visitor who has never signed in"() {
        const s3 = s3As(credentials);
        await s3.createBucket({ Bucket: "minio" });
        await s3.putObject({ Bucket: "minio", Key: "page", Body: "<!doctype html><body>", ContentType: "text/html" });
        await s3.putBucketPolicy({
            Bucket: "minio",
            Policy: policy({ ...allow("s3:GetObject", "arn:aws:s3:::minio/*"), Principal: "*" }),
        });
        const [page, url] = [await newPage(), `${site.origin}/minio/page`];
        await soon(async () => assert.ok((await page.goto(url)).ok()));
        assert.equal(await page.evaluate(() => origin), "null");
        assert.equal((await fetch(url, { headers: { "Service-Worker": "script" } })).status, 403);
        await page.goto(site.ui.replace("127.0.0.1", "unlisted.test"));
        await see(page, "S3 is served at this same host");
    },

    async "the administrator disables a group and a user, and deletes both"() {
        await visit(admin, "people/groups/staff");
        await act(admin, "Disable group", "Disable");
        await soon(() => assert.rejects(write(JOB), DENIED));
        await click(admin, "Enable group");
        await soon(() => write(JOB));
        await visit(admin, "people/users/pat");
        await act(admin, "Disable user", "Disable");
        await act(admin, ["More", "Set password"], "Save", { "New password": "set-by-ada-herself" });
        await see(admin, "Enable user");
        await inspect(admin, "team-user");
        await visit(pat, "buckets");
        await see(pat, "Your session has ended");
        for (const [kind, name] of [
            ["group", "staff"],
            ["user", "pat"],
        ]) {
            await visit(admin, `people/${kind}s/${name}`);
            await act(admin, ["More", `Delete ${kind}`], "Delete", { [`Type ${name} to confirm`]: name });
            await see(admin, `Create ${kind}`);
            assert.equal(await admin.getByRole("link", { name, exact: true }).count(), 0);
        }
    },

    async "a job, the live requests and the deletions of every machine are found"() {
        await visit(admin, "health/jobs");
        await act(admin, "Verify objects", "Start");
        await admin.getByRole("link", { name: /verify/ }).click();
        for (let turn = 0; turn < 3; turn++) {
            await admin.evaluate(() => dispatchEvent(new Event("reload")));
            await settled(admin);
            assert.equal(await card(admin, "verify").count(), 1);
        }
        await visit(admin, "activity/trace", { prefix: "at-" });
        for (const { name } of site.machines) {
            await s3As(credentials, `http://${name}`).deleteObject({ Bucket, Key: `at-${name}` });
            await see(admin, `at-${name}`);
        }
        await visit(admin, `buckets/${Bucket}`);
        await fromMenu(admin, "Who deleted something?");
        await see(admin, "Records, newest first");
        for (const { name } of site.machines) await see(admin, `at-${name}`);
        for (const name of ["pat", "olga", "alice"])
            await see(
                admin
                    .locator("tr", { hasText: `${name}/draft` })
                    .locator("td")
                    .nth(2),
                name,
            );
    },

    async "a lost machine is named, and the root still sees the health after two"() {
        const [first, second] = site.machines;
        first.child.kill("SIGKILL");
        await soon(async () => {
            await visit(admin, "activity/log", { operation: "delete" });
            assert.match(
                await admin.getByRole("main").textContent(),
                RegExp(`${first.name} does not answer.*at-${second.name}`),
            );
        });
        await inspect(admin, "team-who-deleted");
        second.child.kill("SIGKILL");
        await visit(root, "health/nodes");
        await see(root, "no answer");
        await see(root, "no leader");
    },
};

export const after = stopSite;

const isWanted = !isShort && !process.env.COMPAT_TLS && !process.env.COMPAT_CLUSTER;
const canRun = isWanted && isNginxInstalled() && !spawnSync("slapd", ["-VV"]).error;
if (isWanted && !canRun) console.log("skip nginx or slapd is not installed: see compat-tests/README.md");
export default canRun ? flows : {};
