// Modal dialogs. The browser's own element confines and restores the focus.
import { button, field, form, submitButton } from "./controls.js";
import { h, newId, userText } from "./dom.js";
import { closeButton, report } from "./feedback.js";
import { reload } from "./routes.js";

/**
 * Resolves with the result of submit(values, formData), or true; with false if the dialog was cancelled. A failure
 * of `submit` appears in the dialog, which stays open. Without `submit` the dialog only informs.
 */
export function dialog(
    title,
    content,
    { submit, label = "Save", cancel = submit ? "Cancel" : "Done", danger, wide } = {},
) {
    const id = newId();
    let result = false;
    const accept = async (...values) => {
        element.querySelector(".failure").replaceChildren();
        result = (await submit?.(...values)) ?? true;
        element.close();
    };
    const body = form(
        accept,
        h(
            ".modal-header.gap-2",
            h("h2.modal-title.fs-5", { id }, title),
            closeButton(() => element.close()),
        ),
        h(".modal-body", content, h(".failure")),
        h(
            ".modal-footer",
            button(cancel, () => element.close()),
            submit && submitButton(label, { kind: danger ? "danger" : "primary" }),
        ),
    );
    const element = h("dialog.modal", { "aria-labelledby": id, class: wide && "wide" }, h(".modal-content", body));
    document.body.append(element);
    element.showModal();
    (
        element.querySelector("[autofocus]") ?? element.querySelector("input, select, textarea, .modal-footer button")
    ).focus();
    return new Promise((resolve) =>
        element.addEventListener("close", () => {
            element.remove();
            resolve(result);
        }),
    );
}

/** A dialog whose success draws the page again. Its button is free again as soon as the dialog is open. */
export function change(title, content, options) {
    dialog(title, content, options).then((isDone) => isDone && reload(), report);
}

/** A field that accepts only the given text, for steps that cannot be undone. */
export function typedConfirmation(text) {
    const oninput = ({ target }) => target.setCustomValidity(target.value.trim() === text ? "" : `Type ${text}`);
    return field(["Type ", h("strong", userText(text)), " to confirm"], "confirmation", { required: true, oninput });
}
