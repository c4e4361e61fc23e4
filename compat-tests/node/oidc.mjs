// A real OpenID Connect provider on the loopback, and a user who signs in to it.
//   node oidc.mjs serve ISSUER CERTIFICATE KEY RS256|ES256    every start has a new signing key
//   node oidc.mjs login ISSUER USER                           prints the ID token of an authorization code flow
//   node oidc.mjs team ISSUER FILE                            plain HTTP; the file has the clients and the present claims
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";

const CLIENT = { client_id: "app", client_secret: "compat-secret" };
const REDIRECT = "https://app.invalid/back";
const GROUPS = { ann: ["all", "staff"], eve: ["all"] };

async function serve(issuer, certificate, key, algorithm) {
  const { default: Provider } = await import("oidc-provider");
  const pair = algorithm === "RS256"
    ? generateKeyPairSync("rsa", { modulusLength: 2048 })
    : generateKeyPairSync("ec", { namedCurve: "P-256" });
  const provider = new Provider(issuer, {
    clients: [{ ...CLIENT, redirect_uris: [REDIRECT], id_token_signed_response_alg: algorithm, token_endpoint_auth_method: "client_secret_post" }],
    jwks: { keys: [{ ...pair.privateKey.export({ format: "jwk" }), kid: randomUUID() }] },
    claims: { openid: ["sub", "groups"] },
    pkce: { required: () => false },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, groups: GROUPS[sub] }) }),
  });
  const tls = { cert: readFileSync(certificate), key: readFileSync(key) };
  createServer(tls, provider.callback()).listen(new URL(issuer).port, "127.0.0.1");
}

async function team(issuer, file) {
  const { default: Provider } = await import("oidc-provider");
  const read = () => JSON.parse(readFileSync(file));
  new Provider(issuer, {
    clients: read().clients,
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
    claims: { openid: read().claims },
    pkce: { required: () => false },
    findAccount: (_, sub) => ({ accountId: sub, claims: use => ({ sub, ...read().people[sub][use] }) }),
  }).listen(new URL(issuer).port, "127.0.0.1");
}

async function login(issuer, user) {
  const cookies = new Map();
  async function visit(url, form) {
    const response = await fetch(url, {
      redirect: "manual",
      headers: { cookie: [...cookies.values()].join("; ") },
      ...(form && { method: "POST", body: new URLSearchParams(form) }),
    });
    response.headers.getSetCookie().forEach(cookie => cookies.set(cookie.split("=")[0], cookie.split(";")[0]));
    return response;
  }

  const prompts = [{ prompt: "login", login: user, password: "any" }, { prompt: "consent" }];
  const query = new URLSearchParams({ client_id: CLIENT.client_id, response_type: "code", scope: "openid", redirect_uri: REDIRECT });
  let url = new URL(`${issuer}/auth?${query}`);
  while (url.origin === issuer) {
    const response = await visit(url, url.pathname.startsWith("/interaction/") && prompts.shift());
    if (!response.headers.has("location")) {
      throw new Error(`${url} returned ${response.status}: ${await response.text()}`);
    }

    url = new URL(response.headers.get("location"), url);
  }

  const grant = { ...CLIENT, grant_type: "authorization_code", code: url.searchParams.get("code"), redirect_uri: REDIRECT };
  console.log((await (await visit(`${issuer}/token`, grant)).json()).id_token);
}

const [verb, ...words] = process.argv.slice(2);
await { serve, team, login }[verb](...words);
