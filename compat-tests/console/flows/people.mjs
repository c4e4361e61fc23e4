import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { setTimeout as pause } from "node:timers/promises";
import { credentials } from "../../node/checks.mjs";
import { card, click, fillIn, follow, inspect, see, settled, signIn, submit, visit } from "../browser.mjs";
import { act, sections, soon, takeKey } from "../steps.mjs";
import { allow, createBucket, createUser, HOSTILE, iam, policy, s3As } from "../store.mjs";

const Bucket = "payroll";
const IAM = "arn:aws:iam::000000000000";
const PolicyArn = `${IAM}:policy/payroll-read`;
const READ = allow("s3:GetObject", `arn:aws:s3:::${Bucket}/*`);
const DENIED = { name: "AccessDenied" };
const MISSING = { name: "NoSuchEntityException" };
const SELF_SERVICE = "Its users can create their own keys and change their password";
let program, paula;

const read = async (keys, Key = "may.csv") => (await s3As(keys).getObject({ Bucket, Key })).Body.transformToString();
const policyPath = (arn) => `people/policies/${encodeURIComponent(arn)}`;
const buttons = (page, name) => page.getByRole("main").getByRole("button", { name }).count();

const remove = (page, openers, name) => act(page, openers, "Delete", { [`Type ${name} to confirm`]: name });

async function as(keys, flow) {
    await soon(() =>
        s3As(keys)
            .listBuckets({})
            .catch((fault) => assert.equal(fault.name, DENIED.name)),
    );
    if (process.env.COMPAT_CLUSTER) await pause(1000);
    const page = await signIn(keys);
    await flow(page);
    await page.context().close();
}

export default {
    async "a program's key reaches only its prefix, taken literally"(page) {
        const Prefix = "a*?${aws:username}/";
        await createBucket(Bucket, { "may.csv": "1" });
        await follow(page, "Access keys");
        await click(page, "Create key");
        await fillIn(page.getByRole("dialog"), { Name: "payroll-job", Bucket, Prefix });
        await inspect(page, "create-key");
        await submit(page, "Create");
        const [download] = await Promise.all([page.waitForEvent("download"), click(page, "Download")]);
        await inspect(page, "secret");
        program = await takeKey(page);
        assert.ok(
            (await readFile(await download.path(), "utf8")).includes(
                `export AWS_SECRET_ACCESS_KEY=${program.secretAccessKey}\n`,
            ),
        );
        assert.ok(!(await page.content()).includes(program.secretAccessKey));
        const client = s3As(program);
        await soon(() => client.putObject({ Bucket, Key: `${Prefix}x`, Body: "x" }));
        assert.equal((await client.listObjectsV2({ Bucket, Prefix })).KeyCount, 1);
        for (const Key of ["ab?${aws:username}/x", "a*b${aws:username}/x", "a*?payroll-job/x"])
            await assert.rejects(client.putObject({ Bucket, Key, Body: "x" }), DENIED);
        await assert.rejects(client.listObjectsV2({ Bucket }), DENIED);
    },

    async "a failed key leaves no user behind, and spares an existing one"(page) {
        await visit(page, "keys");
        await click(page, "Create key");
        await assert.rejects(submit(page, "Create", { Name: "payroll-job" }), /already exists/);
        await iam.getUserPolicy({ UserName: "payroll-job", PolicyName: "objects" });
        await assert.rejects(
            submit(page, "Create", { Name: "payroll-report", Bucket, Prefix: "x".repeat(1000) }),
            /2,?048/,
        );
        await assert.rejects(iam.getUser({ UserName: "payroll-report" }), MISSING);
        await submit(page, "Create", { Bucket: "All buckets", Rights: "Read only" });
        const keys = await takeKey(page);
        await soon(() => read(keys));
        await assert.rejects(s3As(keys).deleteObject({ Bucket, Key: "may.csv" }), DENIED);
    },

    async "a key is disabled, enabled and deleted"(page) {
        const id = program.accessKeyId;
        await visit(page, "keys");
        assert.equal(await buttons(page, `Delete ${credentials.accessKeyId}`), 0);
        await act(page, `Disable ${id}`, "Disable");
        await soon(() => assert.rejects(read(program), { name: "InvalidAccessKeyId" }));
        await inspect(page, "keys");
        await click(page, `Enable ${id}`);
        await soon(() => assert.rejects(read(program), DENIED));
        await settled(page);
        await act(page, `Delete ${id}`, "Delete");
        assert.deepEqual((await iam.listAccessKeys({ UserName: "payroll-job" })).AccessKeyMetadata, []);
    },

    async "a user gets a policy through a group, and a denial of its own"(page) {
        await visit(page, "people/policies");
        await act(page, "Create policy", "Create", {
            Name: "payroll-read",
            Description: HOSTILE,
            Policy: policy(READ),
        });
        await see(page, HOSTILE);
        await visit(page, "people/groups");
        await inspect(page, "groups");
        await act(page, "Create group", "Create", { Name: "payroll-team", Policy: "payroll-read" });
        await see(page, "no members");
        await visit(page, "people/users");
        await act(page, "Create user", "Create", { Name: "paula", Group: "payroll-team" });
        await act(page, "Create key", "Create");
        paula = await takeKey(page);
        await soon(() => read(paula));
        await act(page, "Leave payroll-team", "Leave");
        await soon(() => assert.rejects(read(paula), DENIED));
        await act(page, "Add to group", "Add", { Group: "payroll-team" });
        await act(page, "Attach policy", "Attach", { Policy: "IAMReadOnlyAccess (built in)" });
        const denial = { ...READ, Effect: "Deny", Resource: `arn:aws:s3:::${Bucket}/board/*` };
        await act(page, "Add inline policy", "Save", { Name: "not-board", Policy: policy(denial) });
        await act(page, "Edit not-board", "Save", { "Add from a template": "Never delete a version" });
        assert.match(
            (await iam.getUserPolicy({ UserName: "paula", PolicyName: "not-board" })).PolicyDocument,
            /board.*DeleteObjectVersion/s,
        );
        await inspect(page, "user");
        await visit(page, "people/groups/payroll-team");
        await inspect(page, "group");
    },

    async "a sixth version replaces the oldest, but not for a malformed text"(page) {
        const versions = async () =>
            (await iam.listPolicyVersions({ PolicyArn })).Versions.map((one) => one.VersionId).join();
        for (let i = 0; i < 4; i++) await iam.createPolicyVersion({ PolicyArn, PolicyDocument: policy(READ) });
        await visit(page, "people/policies");
        await see(page, "Allows downloading objects whose names are known, but no listing.");
        await inspect(page, "policies");
        await follow(page, "payroll-read");
        await assert.rejects(
            act(page, "Edit policy", "Save", { Policy: "{", "Delete the oldest version, v2": true }),
            /JSON/,
        );
        assert.equal(await versions(), "v5,v4,v3,v2,v1");
        await submit(page, "Save", {
            Policy: "",
            "Add from a template": "A home folder for each user",
            "For the bucket": "homes",
        });
        assert.equal(await versions(), "v6,v5,v4,v3,v1");
        await act(page, "View v1", "Use this version");
        assert.equal((await iam.getPolicy({ PolicyArn })).Policy.DefaultVersionId, "v1");
        await see(card(page, "Attached to"), "payroll-team");
        await inspect(page, "policy");
    },

    async "a policy with MinIO's mark keeps it, and a built-in one cannot be edited"(page) {
        await visit(page, policyPath("arn:aws:iam::aws:policy/readwrite"));
        await see(page, "As at MinIO");
        assert.equal(await buttons(page, "Edit policy"), 0);
        await visit(page, "people/policies");
        assert.equal(await buttons(page, /^Create/), 1);
        await click(page, "Create policy");
        await fillIn(page, { Name: "watchers", Policy: policy(READ), [SELF_SERVICE]: true });
        await inspect(page, "create-policy");
        await submit(page, "Create");
        await act(page, "Edit policy", "Save", { Policy: policy({ Effect: "Allow", Action: "admin:ServerInfo" }) });
        await see(card(page, "Document"), "admin:ServerInfo");
        await see(page, "As at MinIO");
        await visit(page, "people/policies");
        await act(page, "Create policy", "Create", { Name: "tracers", Policy: policy(allow("admin:ServerTrace")) });
        await see(page, "As at MinIO");
        await visit(page, policyPath(PolicyArn));
        assert.equal(await page.getByText("As at MinIO").count(), 0);
    },

    async "a user with only AWS's policy for S3 is told what it lacks, and gets a named key"(root) {
        const keys = { accessKeyId: "stella", secretAccessKey: "stella-password" };
        await visit(root, "people/users");
        await click(root, "Create user");
        await fillIn(root, { Name: "stella", Password: keys.secretAccessKey, Policy: "AmazonS3FullAccess (built in)" });
        await see(root, "it lets nobody create keys or change a password");
        await submit(root, "Create");
        await act(root, "Create key", "Create", { For: "This user, for one device or script", Name: "her laptop" });
        const laptop = await takeKey(root);
        await soon(() => read(laptop));
        await visit(root, "keys");
        await see(root, "her laptop");
        assert.equal(await buttons(root, /^(Create|Add)/), 1);
        await as(keys, async (page) => {
            assert.deepEqual(await sections(page), ["Buckets"]);
            await click(page, "stella");
            await click(page, "What may I do?");
            for (const text of ["Read and write: ", "You cannot create any", "You cannot change it"])
                await see(page, text);
            await inspect(page, "own-rights");
        });
    },

    async "an access file is planned and applied, and a provider is added, edited and deleted"(page) {
        await visit(page, "people/access-file");
        await fillIn(page, { "YAML or JSON": "name: pasted\ngroups:\n  declared: {}" });
        await click(page, "Show the plan");
        await see(page, "group declared in root");
        await inspect(page, "access-file");
        await assert.rejects(iam.getGroup({ GroupName: "declared" }), MISSING);
        await submit(page, "Apply");
        await iam.getGroup({ GroupName: "declared" });

        const provider = { OpenIDConnectProviderArn: `${IAM}:oidc-provider/sso.invalid/main` };
        await visit(page, "people/sign-on");
        await act(page, "Add provider", "Add", { Issuer: "https://sso.invalid/main", "Client ids": "old\nkept" });
        await act(page, "Edit sso.invalid/main", "Save", { "Client ids": "kept\nnew" });
        assert.deepEqual((await iam.getOpenIDConnectProvider(provider)).ClientIDList, ["kept", "new"]);
        await inspect(page, "providers");
        await act(page, "Delete sso.invalid/main", "Delete");
        await assert.rejects(iam.getOpenIDConnectProvider(provider), MISSING);
    },

    async "a role gets its trust, session length and boundary"(page) {
        const RoleName = "payroll-audit";
        await visit(page, "people/roles");
        await inspect(page, "roles");
        await act(page, "Create role", "Create", {
            Name: RoleName,
            Description: HOSTILE,
            "Add from a template": "Users whose policies allow it",
        });
        await act(page, "Edit trust policy", "Save", {
            Policy: policy({ Effect: "Allow", Action: "sts:AssumeRole", Principal: { AWS: `${IAM}:user/paula` } }),
        });
        await act(page, "Edit", "Save", { "Longest session in minutes": "120" });
        await act(page, ["More", "Set boundary"], "Save", { Policy: "payroll-read" });
        await inspect(page, "role");
        const { Role } = await iam.getRole({ RoleName });
        assert.match(Role.AssumeRolePolicyDocument, /paula/);
        assert.deepEqual(
            [Role.Description, Role.MaxSessionDuration, Role.PermissionsBoundary.PermissionsBoundaryArn],
            [HOSTILE, 7200, PolicyArn],
        );
        await visit(page, policyPath(PolicyArn));
        await act(page, ["Attach to", "Role"], "Attach", { Role: RoleName });
        assert.equal((await iam.listAttachedRolePolicies({ RoleName })).AttachedPolicies.length, 1);
    },

    async "a link explains a denial at once"(page) {
        await visit(page, "people/explain", {
            user: `${IAM}:user/paula`,
            action: "s3:GetObject",
            resource: `${Bucket}/board/${HOSTILE}`,
        });
        await see(page, "Denied with an explicit deny");
        await see(card(page, "Statements"), "not-board of user paula");
        await inspect(page, "explain");
        await fillIn(page, { Who: "paula", Resource: `${Bucket}/may.csv` });
        await click(page, "Check");
        await see(page, "Allowed by an identity-based policy");
    },

    async "a bucket and an object list their readers"(page) {
        await visit(page, `buckets/${Bucket}/access`);
        const readers = card(page, "Who can read this?");
        await see(readers, "paula");
        await inspect(page, "who");
        await fillIn(readers, { "Key or folder": "board/" });
        await click(readers, "Check");
        await readers.getByText("paula").waitFor({ state: "detached" });
        await see(readers, "payroll-audit");
        await visit(page, `buckets/${Bucket}/object`, { key: "may.csv" });
        await click(page, "More");
        await click(page, "Who can read this?");
        await inspect(page, "who-object");
        await follow(page, "paula");
        await see(page, "Allowed by an identity-based policy");
    },

    async "a reader of IAM is offered no change, simulates, and is signed out by the root"(root) {
        await as(paula, async (page) => {
            for (const path of [
                "keys",
                "people/users",
                "people/users/paula",
                "people/groups/payroll-team",
                "people/roles/payroll-audit",
                policyPath(PolicyArn),
            ]) {
                await visit(page, path);
                await see(page.getByRole("table"), /paula|payroll/);
                assert.equal(
                    await buttons(page, /^(Create|Add|Attach|Detach|Edit|Delete|Disable|Leave|Remove|More)/),
                    0,
                    path,
                );
            }
            await visit(page, "people/explain", {
                user: "paula",
                action: "s3:GetObject",
                resource: `${Bucket}/board/x`,
                context: "aws:SourceIp=10.0.0.1",
            });
            await see(page, "deciding policy: not-board");
            assert.equal(await page.getByRole("link", { name: "Accounts" }).count(), 0);
            await visit(root, "people/users/paula");
            await act(root, ["More", "End sessions"], "End sessions");
            await follow(page, "Users");
            await see(page, "Your session has ended");
        });
    },

    async "a user manages only its own keys"(root) {
        const UserName = "payroll-clerk";
        const keys = await createUser(UserName);
        await visit(root, `people/users/${UserName}`);
        await act(root, "Add inline policy", "Save", { Name: "keys", "Add from a template": "Manage own access keys" });
        await as(keys, async (page) => {
            assert.deepEqual(await sections(page), ["Buckets", "Access keys"]);
            await follow(page, "Access keys");
            await act(page, "Create key", "Create");
            const { accessKeyId } = await takeKey(page);
            await act(page, `Disable ${accessKeyId}`, "Disable");
            assert.equal(await page.locator("tbody tr").count(), 2);
            const { AccessKeyMetadata } = await iam.listAccessKeys({ UserName });
            assert.equal(AccessKeyMetadata.find((one) => one.AccessKeyId === accessKeyId).Status, "Inactive");
        });
    },

    async "an account gets a quota, makes keys of its own, and leaves its bucket to the root"(page) {
        const own = { Bucket: "payroll-agency" };
        await visit(page, "people/accounts");
        await act(page, "Create account", "Create", { Id: "agency", Name: HOSTILE });
        const keys = await takeKey(page);
        await soon(() => s3As(keys).createBucket(own));
        await follow(page, "agency");
        await act(page, "Set quota", "Save", { Size: "1KiB" });
        await soon(() =>
            assert.rejects(s3As(keys).putObject({ ...own, Key: "x", Body: "x".repeat(2000) }), {
                name: "QuotaExceeded",
            }),
        );
        await inspect(page, "account");
        await visit(page, "people/accounts");
        await inspect(page, "accounts");
        await as(keys, async (tenant) => {
            await follow(tenant, "Access keys");
            await act(tenant, "Create key", "Create", { Name: "temp", Bucket: own.Bucket });
            const client = s3As(await takeKey(tenant));
            await soon(() => client.listObjectsV2(own));
            assert.equal(await tenant.locator("tbody tr").count(), 2);
        });
        await follow(page, "agency");
        await remove(page, ["More", "Delete account"], "agency");
        await soon(async () =>
            assert.ok((await s3As(credentials).listBuckets({})).Buckets.some((one) => one.Name === own.Bucket)),
        );
    },

    async "an IAM administrator deletes entities with their parts, but no boundary"() {
        await as(await createUser("payroll-admin", allow("iam:*")), async (page) => {
            await visit(page, policyPath(PolicyArn));
            await assert.rejects(remove(page, "Delete policy", "payroll-read"), /boundary/);
            assert.equal((await iam.getPolicy({ PolicyArn })).Policy.AttachmentCount, 2);
            await iam.addUserToGroup({ UserName: "payroll-job", GroupName: "payroll-team" });
            await iam.attachUserPolicy({ UserName: "payroll-job", PolicyArn });
            await iam.attachRolePolicy({ RoleName: "payroll-audit", PolicyArn });
            await iam.putRolePolicy({ RoleName: "payroll-audit", PolicyName: "own", PolicyDocument: policy(READ) });
            for (const [kind, name] of [
                ["User", "paula"],
                ["Role", "payroll-audit"],
                ["Group", "payroll-team"],
            ]) {
                await visit(page, `people/${kind.toLowerCase()}s/${name}`);
                await remove(page, ["More", `Delete ${kind.toLowerCase()}`], name);
                await assert.rejects(iam[`get${kind}`]({ [`${kind}Name`]: name }), MISSING);
            }
            await visit(page, policyPath(PolicyArn));
            await remove(page, "Delete policy", "payroll-read");
            await assert.rejects(iam.getPolicy({ PolicyArn }), MISSING);
        });
    },

    async "a long list follows IAM's markers, and is paged and searched"() {
        const page = await signIn(await createUser("roster", allow("iam:List*")));
        const names = Array.from({ length: 60 }, (_, i) => `seasonal-${100 + i}`);
        for (const UserName of names) await iam.createUser({ UserName });
        await page.route("**/api/iam", (route) =>
            route.continue({ postData: route.request().postData().replace("MaxItems=1000", "MaxItems=25") }),
        );
        await visit(page, "people/users");
        await fillIn(page, { "Find a user": "SEASONAL" });
        await see(page, "1 to 50 of 60");
        await click(page, "Next");
        await see(page, "51 to 60 of 60");
        await page.evaluate(() => dispatchEvent(new Event("reload")));
        await settled(page);
        await see(page, "seasonal-159");
        await inspect(page, "users");
        for (const UserName of names) await iam.deleteUser({ UserName });
    },
};
