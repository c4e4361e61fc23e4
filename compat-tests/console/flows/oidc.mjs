// A real provider on another site. It demands PKCE, and over TLS also a client secret. A cluster runs without it.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import Provider from "oidc-provider";
import { click, consoleUrl, finished, follow, inspect, newPage, see, visit } from "../browser.mjs";
import { choose } from "../files.mjs";
import { allow, createBucket, iam, policy } from "../store.mjs";

const { CONSOLE_ISSUER: issuer, AMBRY_CONSOLE_OIDC_CLIENT_SECRET: secret } = process.env;

async function startProvider() {
    const authentication = secret ? { client_secret: secret } : { token_endpoint_auth_method: "none" };
    const provider = new Provider(issuer, {
        clients: [{ client_id: "console", redirect_uris: [`${consoleUrl}api/callback`], ...authentication }],
        jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
        claims: { openid: ["sub", "groups"] },
        ttl: { Interaction: 600, Session: 600, Grant: 600, AccessToken: 600, IdToken: 600 },
        pkce: { required: () => true },
        // The groups of the staff are only in UserInfo, as by default at Authelia.
        findAccount: (_, sub) => ({
            accountId: sub,
            claims: (use) => (use === "id_token" && sub === "staff-1" ? { sub } : { sub, groups: [sub.split("-")[0]] }),
        }),
    });
    const server = provider.listen(new URL(issuer).port, "127.0.0.1").on("connection", (socket) => socket.unref());
    await once(server.unref(), "listening");
}

async function createRoles() {
    const { host } = new URL(issuer);
    const { OpenIDConnectProviderArn: Federated } = await iam.createOpenIDConnectProvider({
        Url: issuer,
        ClientIDList: ["console"],
    });
    const rights = {
        admins: [allow("ambry:*")],
        staff: [
            allow("s3:*", `arn:aws:s3:::staff/\${${host}:sub}/*`),
            allow("s3:ListBucket", "arn:aws:s3:::staff", { StringLike: { "s3:prefix": `\${${host}:sub}/*` } }),
        ],
    };
    for (const [group, statements] of Object.entries(rights)) {
        const trust = {
            Effect: "Allow",
            Action: "sts:AssumeRoleWithWebIdentity",
            Principal: { Federated },
            Condition: { "ForAnyValue:StringEquals": { [`${host}:groups`]: group } },
        };
        await iam.createRole({ RoleName: `sso-${group}`, AssumeRolePolicyDocument: policy(trust) });
        await iam.putRolePolicy({ RoleName: `sso-${group}`, PolicyName: "own", PolicyDocument: policy(...statements) });
    }
}

async function signInAs(login, beforeReturn, link = "") {
    const page = await newPage();
    await page.goto(consoleUrl + link);
    await click(page, "Continue with localhost");
    await page.locator("[name=login]").fill(login);
    await page.locator("[name=password]").fill("any");
    await click(page, "Sign-in");
    await beforeReturn?.(page);
    await click(page, "Continue");
    return page;
}

const flows = {
    async "a person gets the role of the group, uploads and shares"() {
        await Promise.all([startProvider(), createRoles(), createBucket("staff")]);
        const page = await signInAs("staff-1", null, "#/buckets/staff?prefix=staff-1%2F");
        await see(page, "This folder is empty");
        await choose(page, { memo: "by OIDC" });
        await finished(page, "Uploaded 1 file");
        await click(page, "Share memo");
        assert.equal(
            await (await fetch(await page.getByLabel("Link", { exact: true }).inputValue())).text(),
            "by OIDC",
        );
    },

    async "an administrator's role opens the health page"() {
        await follow(await signInAs("admins-1"), "Health");
    },

    async "a person without a role is told so"() {
        await see(await signInAs("guests-1"), "sso-staff: ");
    },

    async "the root sees and tests the provider's settings"(page) {
        await visit(page, "people/sign-on");
        await see(page, `${consoleUrl}api/callback`);
        await click(page, "Test");
        await see(page, "The provider answers");
        await inspect(page, "sign-on-of-roles");
    },

    async "a sign-in that this browser did not begin is refused"() {
        await see(
            await signInAs("admins-2", (page) => page.context().clearCookies({ domain: "127.0.0.1" })),
            "began in another browser",
        );
    },
};

export default issuer ? flows : {};
