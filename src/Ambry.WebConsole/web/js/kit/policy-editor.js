// A policy's text, which the server checks while it is typed.
import { call } from "./api.js";
import { field, select } from "./controls.js";
import { fill, h, userText } from "./dom.js";
import { failure, note } from "./feedback.js";
import { policyInWords } from "./policy-words.js";

/** The words of a template that become fields, with their labels. */
const BLANKS = {
    BUCKET: "For the bucket",
    FOLDER: "For the folder",
    NAME: "For the user",
    CLIENT: "For the client id",
    SUBJECT: "For the subject",
    "sso.example.com": "At the provider",
};
const BLANK = /\b(BUCKET|FOLDER|NAME|CLIENT|SUBJECT)\b|(?<=oidc-provider\/|")sso\.example\.com/g;

/** A pattern that matches only this text. */
export const literal = (text) => text.replace(/[*?$]/g, (character) => `\${${character}}`);

export const policyText = (...Statement) => JSON.stringify({ Version: "2012-10-17", Statement }, null, 2);

export function indented(text) {
    try {
        return JSON.stringify(JSON.parse(text), null, 2);
    } catch {
        return text;
    }
}

/** Adds statements to a policy. Text that is no policy stays, so that nothing typed is lost. */
function extended(text, statements) {
    try {
        const policy = JSON.parse(text.trim() || policyText());
        return JSON.stringify({ ...policy, Statement: [policy.Statement ?? [], statements].flat() }, null, 2);
    } catch {
        return text;
    }
}

/** A blank without a value keeps its word. */
const filled = (statements, values) =>
    JSON.parse(
        JSON.stringify(statements).replace(BLANK, (word) => {
            const value = word === "FOLDER" ? values[word]?.replace(/^\/|\/$/g, "") : values[word]?.trim();
            return JSON.stringify(literal(value || word)).slice(1, -1);
        }),
    );

function verdict({ error, isPublic }) {
    if (error) return note("danger", userText(error));
    return isPublic
        ? note("warning", "The policy is valid, and makes this bucket public.")
        : note("success", "The policy is valid.");
}

/** A form field named "policy". The kind is bucket, identity, minio, trust, or a function that takes the text; `templates` maps names to lists of statements. */
export function policyEditor({ kind, bucket, text = "", templates = {} }) {
    const status = h("div", { role: "status" });
    const editor = field("Policy", "policy", {
        rows: 16,
        value: indented(text),
        required: true,
        class: "font-monospace",
        oninput: checkSoon,
    });
    const area = editor.querySelector("textarea");
    let timer;

    function checkSoon() {
        clearTimeout(timer);
        timer = setTimeout(async () => {
            const asked = area.value;
            const answer =
                asked.trim() &&
                (await call("POST", "policy-check", {
                    body: { text: asked, kind: kind.call ? kind(asked) : kind, bucket },
                }).then(verdict, failure));
            if (asked === area.value) fill(status, policyInWords(asked), answer);
        }, 250);
    }

    const [blanks, values] = [h("div"), {}];
    let last;

    function apply(statements) {
        // Arrow keys pass through the choices, so each one replaces the last.
        const base = area.value === last?.result ? last.base : area.value;
        area.value = statements ? extended(base, filled(statements, values)) : base;
        last = { base, result: area.value };
        checkSoon();
    }

    function onchange({ target }) {
        const statements = target.value && templates[target.value];
        const fieldOf = (word) =>
            field(BLANKS[word], null, {
                value: values[word],
                required: true,
                oninput(event) {
                    values[word] = event.target.value;
                    apply(statements);
                },
            });
        fill(blanks, [...new Set(JSON.stringify(statements).match(BLANK))].map(fieldOf));
        apply(statements);
    }

    // Once the text is edited by hand, a field would add its statements a second time.
    area.addEventListener("input", () => fill(blanks));
    const names = Object.keys(templates);
    const element = h(
        "div",
        names.length > 0 && select("Add from a template", "template", [["", "None"], ...names], { onchange }),
        blanks,
        editor,
        status,
    );
    return Object.assign(element, { checkSoon });
}
