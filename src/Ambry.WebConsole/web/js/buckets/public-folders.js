// The statements of a bucket policy that let anyone download one folder, as a list with a form.
import { orNull, session } from "../kit/api.js";
import { button, field, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { card, table } from "../kit/layout.js";
import { literal, policyText } from "../kit/policy-editor.js";
import { putSetting, s3Response } from "../kit/s3.js";
import { list } from "../kit/xml.js";

export const readPolicy = async (bucket) =>
    (await s3Response("GET", bucket, { query: { policy: "" } }).catch(orNull(404)))?.text();

const isPublicRead = ({ Effect, Principal, Action, Condition }) =>
    Effect === "Allow" && `${Principal?.AWS ?? Principal}` === "*" && `${Action}` === "s3:GetObject" && !Condition;

/** It reads the policy again, so that other people's changes stay. */
async function changeStatements(bucket, revise) {
    const policy = JSON.parse((await readPolicy(bucket)) ?? policyText());
    const Statement = revise(list(policy.Statement));
    await putSetting(bucket, "policy", Statement.length > 0 && JSON.stringify({ ...policy, Statement }));
}

function add(bucket) {
    const submit = ({ folder }) => {
        const Resource = `arn:aws:s3:::${bucket}/${folder === "/" ? "" : literal(folder.replace(/^\/|\/$/g, "")) + "/"}*`;
        const statement = { Effect: "Allow", Principal: "*", Action: "s3:GetObject", Resource };
        return changeStatements(bucket, (statements) => [...without(statements, Resource), statement]);
    };
    change(
        "Make a folder public",
        [
            h("p", "Anyone who reaches the server can then download its objects. This does not let them list it."),
            field("Folder", "folder", {
                required: true,
                help: "Such as images/. A slash alone means the whole bucket.",
            }),
        ],
        { label: "Make public", submit },
    );
}

const without = (statements, resource) =>
    statements.flatMap((statement) => {
        if (!isPublicRead(statement) || !list(statement.Resource).includes(resource)) return [statement];
        const Resource = list(statement.Resource).filter((other) => other !== resource);
        return Resource.length > 0 ? [{ ...statement, Resource }] : [];
    });

const remove = (bucket, resource) =>
    change("Remove this public folder", h("p", "Other statements and ACLs stay, and may still open its objects."), {
        label: "Remove",
        danger: true,
        submit: () => changeStatements(bucket, (statements) => without(statements, resource)),
    });

export function publicFoldersCard({ name, may, publicBy }, text) {
    const resources = list(JSON.parse(text ?? "{}").Statement)
        .filter(isPublicRead)
        .flatMap((statement) => list(statement.Resource));
    const folders = [...new Set(resources)].flatMap((resource) => {
        const pattern = /^arn:aws:s3:::[^/]+\/((?:[^*?$]|\$\{[*?$]\})*)\*$/s.exec(resource)?.[1];
        return pattern === undefined ? [] : [{ resource, prefix: pattern.replace(/\$\{(.)\}/g, "$1") }];
    });
    const addressOf = ({ prefix }) => `${session.s3Url}/${name}/${prefix.split("/").map(encodeURIComponent).join("/")}`;
    const definitions = [
        ["Folder", ({ prefix }) => (prefix ? userText(prefix) : "The whole bucket")],
        ["Address", (folder) => (publicBy ? h("span.user-select-all.text-break", addressOf(folder)) : "Blocked")],
        may.PutBucketPolicy && [
            "",
            ({ prefix, resource }) => rowButton(`Remove ${prefix || "/"}`, "trash", () => remove(name, resource)),
            "number",
        ],
    ];
    const none = publicBy
        ? `The bucket's ${publicBy} gives public access in another form.`
        : "The policy makes no folder public.";
    return card("Public folders", table("Folders of the policy", definitions, folders, h(".card-body", none)), {
        flush: true,
        controls: may.PutBucketPolicy && button("Make a folder public", () => add(name), { small: true }),
    });
}
