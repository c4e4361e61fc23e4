import js from "@eslint/js";
import globals from "globals";

const message = "Users' text must stay text: build elements with h().";
const parsers = ["innerHTML", "outerHTML", "insertAdjacentHTML", "setHTMLUnsafe", "createContextualFragment", "srcdoc"];

export default [
    js.configs.recommended,
    {
        languageOptions: { globals: globals.browser },
        rules: {
            "prefer-const": ["error", { destructuring: "all" }],
            "no-eval": "error",
            "no-restricted-properties": ["error", ...parsers.map((property) => ({ property, message }))],
        },
    },
    { files: ["**/*.mjs"], languageOptions: { globals: globals.node } },
];
