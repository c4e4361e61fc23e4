import { button, check, field } from "../kit/controls.js";
import { change } from "../kit/dialogs.js";
import { h, userText } from "../kit/dom.js";
import { card, table } from "../kit/layout.js";
import { list } from "../kit/xml.js";
import { ruleList } from "./rules.js";

const METHODS = ["GET", "HEAD", "PUT", "POST", "DELETE"];
const NEW_RULE = { AllowedMethod: ["GET", "HEAD"], AllowedHeader: "*", ExposeHeader: "ETag", MaxAgeSeconds: 3600 };
const joined = (value) => list(value).join(", ");
const words = (text) => text.split(/[\s,]+/).filter(Boolean);

const fieldsOf = (rule) => [
    field("Origins", "origins", {
        value: joined(rule.AllowedOrigin),
        required: true,
        help: "Such as https://app.example.com, separated by commas.",
    }),
    h(
        "fieldset",
        h("legend.form-label.fs-6.float-none", "Methods"),
        h(
            ".d-flex.flex-wrap.column-gap-3",
            METHODS.map((value) =>
                check(value, "method", { value, checked: list(rule.AllowedMethod).includes(value) }),
            ),
        ),
    ),
    field("Allowed headers", "allowed", { value: joined(rule.AllowedHeader) }),
    field("Exposed headers", "exposed", { value: joined(rule.ExposeHeader) }),
    field("Seconds that browsers keep the answer", "age", { value: rule.MaxAgeSeconds, type: "number", min: 0 }),
];

export async function corsCard({ name, may }) {
    const rules = ruleList(name, "cors", "CORSConfiguration", "CORSRule");
    const edit = (old) =>
        change("CORS rule", fieldsOf(old ?? NEW_RULE), {
            submit: (values, data) =>
                rules.replace(old, {
                    ID: old?.ID,
                    AllowedOrigin: words(values.origins).map((origin) => origin.replace(/\/$/, "")),
                    AllowedMethod: data.getAll("method"),
                    AllowedHeader: words(values.allowed),
                    ExposeHeader: words(values.exposed),
                    MaxAgeSeconds: values.age || undefined,
                }),
        });
    return card(
        "CORS",
        table(
            "CORS rules",
            [
                ["Origins", (rule) => userText(joined(rule.AllowedOrigin))],
                ["Methods", (rule) => joined(rule.AllowedMethod)],
                ["Headers", (rule) => userText(joined(rule.AllowedHeader)), "wide-only"],
                may.PutBucketCORS && ["", (rule) => rules.buttons(rule, joined(rule.AllowedOrigin), edit)],
            ],
            await rules.read(),
            h(".card-body", "There are no rules. A rule lets the web pages of other sites use this bucket."),
        ),
        { flush: true, controls: may.PutBucketCORS && button("Add rule", () => edit(), { small: true }) },
    );
}
