// A bucket's notification rules.
import { detail } from "../health/parts.js";
import { admin, ApiError, mayAdmin, orNull, session } from "../kit/api.js";
import { button, check, field, rowButton, select } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { card, table } from "../kit/layout.js";
import { getSetting, putSetting } from "../kit/s3.js";
import { list } from "../kit/xml.js";
import { LIST, S3 } from "../targets/list.js";

/** A rule's element is its kind with "Configuration". */
const KINDS = ["Queue", "Topic", "CloudFunction"];
const EVENTS = [
    ["Objects created", "s3:ObjectCreated:*", true],
    ["Objects removed", "s3:ObjectRemoved:*", true],
    ["Objects expired", "s3:LifecycleExpiration:*"],
    ["Tags changed", "s3:ObjectTagging:*"],
    ["ACLs changed", "s3:ObjectAcl:Put"],
];

/** An operator chooses among the targets that fit; other users type a name. */
export async function targetField(fits) {
    const known = mayAdmin(LIST) && (await admin(LIST).catch(orNull(404, 503)));
    const isNamed = ({ type, arns }) => arns.length > 0 && fits(type);
    const names = known ? known.targets.filter(isNamed).map(({ name }) => name) : [];
    return names.length > 0
        ? select("Target", "target", names)
        : field("Target", "target", { required: true, help: "The name of a target that an operator has defined." });
}

async function read(bucket) {
    const stored = (await getSetting(bucket, "notification")) ?? {};
    return KINDS.flatMap((kind) => list(stored[`${kind}Configuration`]).map((xml) => ({ kind, xml })));
}

/** Reads the rules again, so that other people's changes stay. S3 has no DELETE for this document. */
async function edit(bucket, revise) {
    const rules = revise(await read(bucket));
    const ofKind = (kind) => [`${kind}Configuration`, rules.filter((one) => one.kind === kind).map(({ xml }) => xml)];
    await putSetting(bucket, "notification", { NotificationConfiguration: Object.fromEntries(KINDS.map(ofKind)) });
}

function toRule({ target, prefix, suffix }, events) {
    if (events.length === 0) throw new ApiError(400, "Choose at least one event.");
    const FilterRule = Object.entries({ prefix, suffix })
        .filter(([, Value]) => Value)
        .map(([Name, Value]) => ({ Name, Value }));
    const xml = {
        Queue: `arn:aws:sqs:${session.region}:${session.accountNumber}:${target.trim()}`,
        Event: events,
        Filter: FilterRule.length > 0 ? { S3Key: { FilterRule } } : undefined,
    };
    return { kind: "Queue", xml };
}

async function add(bucket) {
    const fields = [
        await targetField((type) => type !== S3),
        h(
            "fieldset",
            h("legend.form-label.fs-6.float-none", "Events"),
            EVENTS.map(([label, value, checked]) => check(label, "event", { value, checked })),
        ),
        field("Prefix", "prefix", { help: "Empty means all keys." }),
        field("Suffix", "suffix", { help: "Such as .jpg" }),
        h("p.mb-0", "A target that is new to this bucket must accept a test event."),
    ];
    const submit = (values, data) => edit(bucket, (rules) => [...rules, toRule(values, data.getAll("event"))]);
    change("Event rule", fields, { submit });
}

const remove = (bucket, { xml }) =>
    change("Remove this rule", h("p", "Earlier events are still delivered. The other rules stay."), {
        label: "Remove",
        danger: true,
        submit: () => edit(bucket, (rules) => rules.filter((one) => one.xml.Id !== xml.Id)),
    });

/** MinIO's ARNs end with the target's type. */
const targetOf = ({ kind, xml }) => xml[kind].split(":").at(xml[kind].startsWith("arn:minio:") ? -2 : -1);

const eventsOf = ({ xml }) => [
    list(xml.Event).map((name) => h(".text-break", userText(name.replace(/^s3:/, "")))),
    list(xml.Filter?.S3Key?.FilterRule).map(({ Name, Value }) => detail(`${Name.toLowerCase()} ${Value ?? ""}`)),
];

export async function eventsCard({ name, may }) {
    const mayEdit = may.PutBucketNotification;
    const removal = (rule) =>
        rowButton(`Remove the event rule for ${targetOf(rule)}`, "trash", () => remove(name, rule));
    return card(
        "Events",
        table(
            "Event rules",
            [["Target", (rule) => userText(targetOf(rule))], ["Events", eventsOf], mayEdit && ["", removal]],
            await read(name),
            h(".card-body", "There are no rules. A rule sends the changes of objects to a target."),
        ),
        { flush: true, controls: mayEdit && button("Add event rule", () => add(name), { small: true }) },
    );
}
