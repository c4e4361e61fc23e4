// The page of a managed policy.
import { ApiError, call, iam, mayMinio, orNull, send } from "../kit/api.js";
import { button, check, rowButton } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { note } from "../kit/feedback.js";
import { time } from "../kit/format.js";
import { actions, badge, card, columns, facts, heading, muted, table } from "../kit/layout.js";
import { manualLink } from "../kit/manual.js";
import { askToDelete, mayDeleteByMinio } from "./delete.js";
import { attachmentsCard } from "./attachments.js";
import { isBuiltIn, listAll, mayIam, pageOf } from "./iam.js";
import { arnView, confirmStep, policyView } from "./parts.js";
import { identityEditor } from "./templates.js";

const VERSIONS_MAX = 5;
const READS = ["GetPolicyVersion", "ListEntitiesForPolicy"];
const CHANGES = ["CreatePolicyVersion", "DeletePolicyVersion", "SetDefaultPolicyVersion", "DeletePolicy"];

const isInUse = (version) => version.IsDefaultVersion === "true";

async function readVersion(PolicyArn, VersionId) {
    const { PolicyVersion } = await iam("GetPolicyVersion", { PolicyArn, VersionId });
    return { text: decodeURIComponent(PolicyVersion.Document), isMinio: PolicyVersion.Dialect === "MinIO" };
}

export const saveMinioPolicy = (name, body) => send("PUT", "minio/add-canned-policy", { query: { name }, body });

const editMinio = (name, text) =>
    change("Edit the policy", identityEditor(text, "minio"), {
        wide: true,
        submit: ({ policy }) => saveMinioPolicy(name, policy),
    });

function edit(PolicyArn, text, versions, may) {
    let oldest =
        may.DeletePolicyVersion &&
        versions?.length >= VERSIONS_MAX &&
        versions.findLast((one) => !isInUse(one)).VersionId;
    const submit = async ({ policy }) => {
        if (oldest) {
            // A malformed text must not cost a version.
            const { error } = await call("POST", "policy-check", { body: { text: policy, kind: "identity" } });
            if (error) throw new ApiError(400, error);
            await iam("DeletePolicyVersion", { PolicyArn, VersionId: oldest });
            oldest = null;
        }
        await iam("CreatePolicyVersion", { PolicyArn, PolicyDocument: policy, SetAsDefault: true });
    };
    const consent =
        oldest &&
        check(`Delete the oldest version, ${oldest}`, "consent", {
            required: true,
            help: `A policy has at most ${VERSIONS_MAX} versions.`,
        });
    change("Edit the policy", [identityEditor(text), consent], { wide: true, submit });
}

function versionsCard(PolicyArn, versions, may) {
    const view = (VersionId) => async () =>
        change(`Version ${VersionId}`, policyView((await readVersion(PolicyArn, VersionId)).text), {
            wide: true,
            label: "Use this version",
            submit: may.SetDefaultPolicyVersion
                ? () => iam("SetDefaultPolicyVersion", { PolicyArn, VersionId })
                : undefined,
        });
    const remove = (VersionId) => () =>
        confirmStep("Delete", VersionId, "This version is not in use.", () =>
            iam("DeletePolicyVersion", { PolicyArn, VersionId }),
        );
    const controls = ({ VersionId: id }) => [
        may.GetPolicyVersion && rowButton(`View ${id}`, "eye", view(id)),
        may.DeletePolicyVersion && rowButton(`Delete ${id}`, "trash", remove(id)),
    ];
    const definitions = [
        ["Version", (one) => one.VersionId],
        ["Created", (one) => muted(time(one.CreateDate))],
        ["", (one) => actions(isInUse(one) ? badge("In use", "success") : controls(one))],
    ];
    return card("Versions", table("Versions", definitions, versions), { flush: true });
}

export async function policyPage(PolicyArn) {
    const isOwn = !isBuiltIn(PolicyArn);
    const [{ Policy }, may, versions] = await Promise.all([
        iam("GetPolicy", { PolicyArn }),
        mayIam(PolicyArn, ...READS, ...(isOwn ? CHANGES : [])),
        isOwn && listAll("ListPolicyVersions", "Versions", { PolicyArn }).catch(orNull(403)),
    ]);
    const [{ text, isMinio }, attachments] = await Promise.all([
        may.GetPolicyVersion ? readVersion(PolicyArn, Policy.DefaultVersionId) : {},
        may.ListEntitiesForPolicy && attachmentsCard(PolicyArn),
    ]);
    const onEdit = isMinio
        ? isOwn && mayMinio("CreatePolicy") && (() => editMinio(Policy.PolicyName, text))
        : may.CreatePolicyVersion && (() => edit(PolicyArn, text, versions, may));
    return [
        heading(userText(Policy.PolicyName), {
            above: [["Policies", pageOf("Policy")]],
            badges: [!isOwn && badge("Built in"), isMinio && badge("Own keys and password", "info")],
            about: Policy.Description && userText(Policy.Description),
            controls: [
                (may.DeletePolicy || (isOwn && mayDeleteByMinio("Policy"))) &&
                    button("Delete policy", () => askToDelete("Policy", PolicyArn, may.DeletePolicy), { kind: "warn" }),
                text && onEdit && button("Edit policy", onEdit, { kind: "primary", icon: "pen" }),
            ],
        }),
        isMinio &&
            may.CreatePolicyVersion &&
            !onEdit &&
            note("info", "This policy is read by MinIO's rules, so a change needs admin:CreatePolicy."),
        columns(
            text && card("Document", policyView(text)),
            h(
                "div",
                attachments,
                versions && versionsCard(PolicyArn, versions, may),
                card(
                    "Details",
                    facts([
                        ["ARN", arnView(Policy.Arn)],
                        isMinio && ["Rules", manualLink("As at MinIO", "minio.md#policies")],
                    ]),
                ),
            ),
        ),
    ];
}
