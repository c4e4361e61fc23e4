// MinIO's usual layout: nginx balances S3 at / and the console at /minio/ui/ over three machines, which have an OIDC
// provider and an LDAP directory.
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { openSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import Provider from "oidc-provider";
import { credentials } from "../node/checks.mjs";
import { folderWith } from "./files.mjs";
import { holdPorts, startNginx } from "./servers.mjs";

const {
    COMPAT_HERE,
    COMPAT_ROOT,
    COMPAT_BINARY = `${COMPAT_ROOT}/src/Ambry.Host/bin/Release/net11.0/ambry`,
} = process.env;

const children = [];
export const stopSite = () =>
    children.splice(0).forEach((child) => child.kill(child.spawnfile === COMPAT_BINARY ? "SIGKILL" : "SIGTERM"));

/** Returns the variables of the store, like the next one. */
async function startProvider(port, ui) {
    const issuer = `http://localhost:${port}`;
    const provider = new Provider(issuer, {
        clients: [{ client_id: "minio", client_secret: "of-the-client", redirect_uris: [`${ui}oauth_callback`] }],
        jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
        claims: { openid: ["sub", "preferred_username", "policy"] },
        ttl: { Interaction: 600, Session: 600, Grant: 600, AccessToken: 3600, IdToken: 3600 },
        findAccount: (_, sub) => ({
            accountId: sub,
            claims: () => ({ sub, preferred_username: sub, policy: sub === "guest" ? `"><b>visitors` : "readwrite" }),
        }),
    });
    await once(
        provider
            .listen(port, "127.0.0.1")
            .on("connection", (socket) => socket.unref())
            .unref(),
        "listening",
    );
    return {
        MINIO_IDENTITY_OPENID_CONFIG_URL: `${issuer}/.well-known/openid-configuration`,
        MINIO_IDENTITY_OPENID_CLIENT_ID: "minio",
        MINIO_IDENTITY_OPENID_CLIENT_SECRET: "of-the-client",
        MINIO_IDENTITY_OPENID_DISPLAY_NAME: "Company SSO",
        MINIO_IDENTITY_OPENID_SCOPES: "openid",
        MINIO_IDENTITY_OPENID_CONFIG_URL_OLD: `${issuer}/.well-known/openid-configuration`,
        MINIO_IDENTITY_OPENID_CLIENT_ID_OLD: "unregistered",
        MINIO_IDENTITY_OPENID_DISPLAY_NAME_OLD: "Partner SSO",
        MINIO_IDENTITY_OPENID_ROLE_POLICY_OLD: "readonly",
    };
}

function startDirectory(port) {
    const child = spawn("python3", [`${COMPAT_HERE}/lib/slapd.py`, `${folderWith({})}/ldap`, port], {
        stdio: ["ignore", "pipe", "inherit"],
    });
    children.push(child);
    return new Promise((resolve, reject) =>
        child.on("exit", reject).stdout.once("data", (line) => resolve(JSON.parse(line))),
    );
}

async function startMachine(port, consolePort, urls, variables) {
    const log = `${folderWith({})}/log`;
    const words = ["server", ...urls, `--address=127.0.0.1:${port}`, `--console-address=127.0.0.1:${consolePort}`];
    const child = spawn(COMPAT_BINARY, [...words, "--segment-size=8MiB"], {
        env: { ...process.env, ...variables },
        stdio: ["ignore", openSync(log, "a"), openSync(log, "a")],
    });
    children.push(child);
    const limit = AbortSignal.timeout(180_000);
    while (!(await fetch(`http://127.0.0.1:${consolePort}/health/ready`).catch(() => null))?.ok) {
        if (limit.aborted || child.exitCode !== null) throw new Error(readFileSync(log, "utf8").slice(-1500));
        await pause(250);
    }
    return { child, name: `127.0.0.1:${port}`, console: `http://127.0.0.1:${consolePort}/console/` };
}

export async function startSite() {
    const [ports, [front, sso, ldap, ...consoles]] = [holdPorts(3, "machines"), holdPorts(6)];
    const origin = `http://127.0.0.1:${front}`;
    const ui = `${origin}/minio/ui/`;
    const variables = {
        MINIO_ROOT_USER: credentials.accessKeyId,
        MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
        MINIO_SERVER_URL: origin,
        MINIO_BROWSER_REDIRECT_URL: ui,
        AMBRY_S3_TRUSTED_PROXIES: "127.0.0.1",
        ...(await startProvider(sso, ui)),
        ...(await startDirectory(ldap)),
    };
    const urls = ports.map((port) => `http://127.0.0.1:${port}${folderWith({})}`);
    const machines = await Promise.all(ports.map((port, i) => startMachine(port, consoles[i], urls, variables)));
    const upstream = (name, all) =>
        `upstream ${name} { least_conn; ${all.map((port) => `server 127.0.0.1:${port};`).join(" ")} }`;
    children.push(
        await startNginx(`${upstream("s3", ports)} ${upstream("console", consoles)}
            server { listen 127.0.0.1:${front}; client_max_body_size 0; proxy_buffering off; proxy_request_buffering off;
                proxy_http_version 1.1; proxy_set_header Host $http_host; add_header X-Machine $upstream_addr;
                proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto $scheme;
                location / { proxy_pass http://s3; }
                location /minio/ui/ { rewrite ^/minio/ui/(.*) /$1 break; proxy_pass http://console; } }`),
    );
    return { origin, ui, machines, ldap: `ldap://127.0.0.1:${ldap}` };
}
