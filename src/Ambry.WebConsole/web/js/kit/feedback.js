// Messages about results and failures.
import { mayAdmin } from "./api.js";
import { h, icon, userText } from "./dom.js";
import { href } from "./routes.js";

/** The kinds are Bootstrap's: success, info, warning, danger. */
export const note = (kind, ...content) => h(`.alert.alert-${kind}`, content);

export function failure(fault) {
    const [, user, action, resource] =
        /User: (\S+) is not authorized to perform: (\S+) on resource: "?([^"\s]+)/.exec(fault.message) ?? [];
    const why = user && mayAdmin("GET /access/explain") && href(["people", "explain"], { user, action, resource });
    if (fault.status === undefined) console.error(fault);
    return h(
        ".alert.alert-danger",
        { role: "alert" },
        userText(fault.message),
        why && [" ", h("a.alert-link", { href: why }, "Why?")],
    );
}

export const closeButton = (onclick, label = "Close") =>
    h("button.btn-close.flex-shrink-0", { type: "button", "aria-label": label, onclick });

function toast(symbol, colour, content) {
    const element = h(
        ".toast.show",
        h(
            ".toast-body.d-flex.gap-2",
            h(`span.text-${colour}-emphasis`, icon(symbol)),
            h(".flex-grow-1", content),
            closeButton(() => element.remove(), "Dismiss"),
        ),
    );
    document.getElementById("notices").append(element);
    return element;
}

export function notify(...content) {
    const element = toast("circle-check", "success", content);
    setTimeout(() => element.remove(), 4_000);
}

/** It stays until it is dismissed. */
export const warn = (...content) => toast("circle-exclamation", "warning", content).setAttribute("role", "alert");

/** The message stays until it is dismissed. An open dialog shows it, because it covers the page. */
export function report(fault) {
    const inDialog = [...document.querySelectorAll("dialog[open] .failure")].at(-1);
    if (fault.name === "AbortError" || fault.status === 401) return;
    if (inDialog) inDialog.replaceChildren(failure(fault));
    else toast("circle-exclamation", "danger", [...failure(fault).childNodes]).setAttribute("role", "alert");
    inDialog?.scrollIntoView({ block: "nearest" });
}

/** Runs a control's action once at a time, and reports its failure. The control keeps the focus. */
export async function act(control, action) {
    if (control.ariaBusy === "true") return;
    control.ariaBusy = "true";
    try {
        await action();
    } catch (fault) {
        report(fault);
    } finally {
        control.ariaBusy = null;
    }
}
