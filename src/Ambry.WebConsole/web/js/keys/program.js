// A key for a program: a new user with one narrow inline policy.
import { iam, orNull } from "../kit/api.js";
import { field, select } from "../kit/controls.js";
import { literal, policyText } from "../kit/policy-editor.js";
import { s3 } from "../kit/s3.js";
import { list } from "../kit/xml.js";
import { arnOf, mayIam, nameField } from "../people/iam.js";
import { allOrNothing } from "../people/parts.js";
import { objectRights } from "../people/templates.js";
import { createKey } from "./sources.js";

export const mayCreateProgramKey = async () =>
    Object.values(await mayIam(arnOf("User", "new"), "CreateUser", "PutUserPolicy", "CreateAccessKey")).every(Boolean);

function create({ name: UserName, bucket, prefix = "", access }) {
    const PolicyDocument = policyText(...objectRights(literal(bucket) || "*", literal(prefix), access === "write"));
    const inline = { UserName, PolicyName: "objects" };
    return allOrNothing(`user ${UserName}`, [
        [() => iam("CreateUser", { UserName }), () => iam("DeleteUser", { UserName })],
        [() => iam("PutUserPolicy", { ...inline, PolicyDocument }), () => iam("DeleteUserPolicy", inline)],
        [() => createKey(UserName)],
    ]);
}

async function fields() {
    // S3's own list has exactly the buckets that a policy of this account can open.
    const own = await s3("GET", "").catch(orNull(403));
    // A wildcard for the bucket also matches slashes, so a prefix after it would match in the middle of keys.
    const oninput = ({ target }) => (target.form.elements.prefix.disabled = !target.value);
    return [
        nameField("The program becomes a user with this name."),
        own
            ? select("Bucket", "bucket", [["", "All buckets"], ...list(own.Buckets?.Bucket).map((one) => one.Name)], {
                  oninput,
              })
            : field("Bucket", "bucket", { placeholder: "All buckets", pattern: "[^\\/\\s]+", oninput }),
        field("Prefix", "prefix", {
            disabled: true,
            placeholder: "Optional",
            help: "Limits the key to a part of one bucket. End a folder with a slash: backups/",
        }),
        select(
            "Rights",
            "access",
            [
                ["write", "Read and write"],
                ["read", "Read only"],
            ],
            { help: "Writing includes deleting. The key cannot create or configure buckets." },
        ),
    ];
}

export const programKey = { label: "A program, with rights of its own", fields, create };
