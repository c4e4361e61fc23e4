// A policy in sentences, one for each statement. A part without words here appears as it is written, so none is lost.
import { h, userText } from "./dom.js";

const ACTIONS = new Map([
    ["*", "do everything"],
    ["s3:*", "do everything in S3"],
    ["s3:getobject", "download"],
    ["s3:getobjectversion", "download old versions"],
    ["s3:getobjecttagging", "read tags"],
    ["s3:putobject", "upload"],
    ["s3:putobjecttagging", "set tags"],
    ["s3:deleteobject", "delete"],
    ["s3:deleteobjectversion", "delete versions"],
    ["s3:listbucket", "list objects"],
    ["s3:listbucketversions", "list versions"],
    ["s3:listallmybuckets", "list buckets"],
    ["s3:getbucketlocation", "read the region"],
    ["s3:listbucketmultipartuploads", "list unfinished uploads"],
    ["s3:listmultipartuploadparts", "list parts"],
    ["s3:abortmultipartupload", "cancel uploads"],
    ["undo:list", "list deleted objects"],
    ["undo:restore", "restore deleted objects"],
    ["undo:erase", "erase deleted objects"],
    ["sts:assumerole", "take this role"],
    ["sts:assumerolewithwebidentity", "take this role with an ID token"],
]);
const KNOWN = /^(Sid|Effect|Condition|(Not)?(Principal|Action|Resource))$/;

const all = (value) => [value ?? []].flat();
const code = (value) => h("code", userText(typeof value === "string" ? value : JSON.stringify(value)));
const joined = (items) => items.map((item, i) => [i > 0 && (i === items.length - 1 ? " and " : ", "), item]);

const whoOf = (principal) =>
    joined(
        (typeof principal === "string" ? [principal] : Object.values(principal).flat()).map((name) =>
            name === "*" ? "Anyone" : code(name),
        ),
    );

function placeOf(resource) {
    const [, bucket, prefix] = /^arn:aws:s3:::([a-z0-9.-]+)(?:\/([^*?$]*)\*)?$/s.exec(resource) ?? [];
    if (!bucket) return resource === "*" ? "everything" : code(resource);
    if (prefix === undefined) return ["the bucket ", code(bucket)];
    return prefix ? ["objects that begin with ", code(`${bucket}/${prefix}`)] : ["all objects of ", code(bucket)];
}

const conditionsOf = (Condition) =>
    Object.entries(Condition ?? {}).flatMap(([operator, tests]) =>
        Object.entries(tests).map(([key, value]) =>
            `${operator} ${key} ${value}` === "Bool aws:SecureTransport false"
                ? "the request has no TLS"
                : code(`${key} ${operator} ${JSON.stringify(value)}`),
        ),
    );

function sentence(statement) {
    const { Effect, Principal, NotPrincipal, Action, NotAction, Resource, NotResource, Condition } = statement;
    if (!["Allow", "Deny"].includes(Effect) || !Object.keys(statement).every((name) => KNOWN.test(name)))
        return code(statement);
    const verbs = all(Action).map((name) => ACTIONS.get(name.toLowerCase()) ?? ["call ", code(name)]);
    const conditions = conditionsOf(Condition);
    return [
        NotPrincipal
            ? ["Everyone except ", code(NotPrincipal)]
            : Principal
              ? whoOf(Principal)
              : "Whoever has this policy",
        Effect === "Allow" ? " may " : h("strong", " is forbidden to "),
        NotAction ? ["call everything except ", joined(all(NotAction).map(code))] : joined(verbs),
        Resource && [": ", joined(all(Resource).map(placeOf))],
        NotResource && [": everything except ", joined(all(NotResource).map(placeOf))],
        conditions.length > 0 && [", if ", joined(conditions)],
        ".",
    ];
}

/** Returns false for text that is no policy. */
export function policyInWords(text) {
    try {
        const items = all(JSON.parse(text).Statement).map((statement) => h("li", sentence(statement)));
        return items.length > 0 && h("ul.text-break.ps-3", { "aria-label": "The policy in words" }, items);
    } catch {
        return false;
    }
}
