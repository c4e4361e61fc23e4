// The frame of the console: the session, the main menu, and the page of the present address.
import { call, session, setSession } from "./kit/api.js";
import { button, menu } from "./kit/controls.js";
import { fill, h, icon, refill } from "./kit/dom.js";
import { failure } from "./kit/feedback.js";
import { forgetSilence, silenceNote } from "./kit/gateways.js";
import { centreTab, empty, heading } from "./kit/layout.js";
import { currentRoute, href } from "./kit/routes.js";
import { cancelTasks } from "./kit/tasks.js";
import { askToRevokeLinks } from "./objects/share.js";
import { findSession, keepToken, refuseSharedOrigin } from "./origin.js";
import { askToChangePassword } from "./people/passwords.js";
import { showRights } from "./people/rights.js";
import sections from "./sections.js";
import { signInPage } from "./sign-in.js";
import { switchTheme } from "./theme.js";

const ENDED = "Your session has ended. Sign in again.";
const UNSHARED =
    "Your session has ended, or this gateway does not know it: the store could not record your sign-in. Sign in again, or open one machine's console without the load balancer.";

const app = document.getElementById("app");
const main = h("main", { tabindex: -1 });
const navigation = h("nav.nav.nav-pills", { id: "menu", "aria-label": "Main", onclick: () => showMenu(false) });
const menuButton = button("Menu", () => showMenu(menuButton.ariaExpanded !== "true"), {
    kind: "quiet",
    icon: "bars",
    iconOnly: true,
    class: "d-lg-none",
    "aria-controls": "menu",
});
const showMenu = (isOpen) => void (menuButton.ariaExpanded = isOpen);
let offered = [];
let visit = new AbortController();

const problemPage = (fault, retry) => [heading("This page did not load"), failure(fault), button("Try again", retry)];

const closeDialogs = () => document.querySelectorAll("dialog").forEach((dialog) => dialog.close());

async function loadPage(signal) {
    const {
        path: [name = offered[0].name, ...path],
        query,
    } = currentRoute();
    for (const link of navigation.children) {
        link.ariaCurrent = link.classList.toggle("active", link.hash === href([name])) ? "page" : null;
    }
    const page = await offered.find((section) => section.name === name)?.page({ path, query, signal });
    return page || [heading("Not found"), empty("compass", "This page does not exist, or you may not see it.")];
}

async function showPage(isNew) {
    if (!session.arn) return;
    keepToken();
    visit.abort();
    const { signal } = (visit = new AbortController());
    if (isNew) closeDialogs();
    if (isNew) showMenu(false);
    forgetSilence();
    main.ariaBusy = "true";
    const page = await loadPage(signal).catch((fault) => !signal.aborted && problemPage(fault, () => showPage(false)));
    if (signal.aborted) return;
    if (isNew) scrollTo({ top: 0, behavior: "instant" });
    refill(main, page);
    main.firstElementChild.after(silenceNote);
    centreTab(main);
    main.ariaBusy = null;
    document.title = `${main.querySelector("h1").textContent} · Ambry.S3`;
    if (isNew && !main.contains(document.activeElement)) main.focus({ preventScroll: true });
}

async function enter(user) {
    setSession(user);
    // During an outage some rights cannot be read, and the other sections must still open.
    const answers = await Promise.allSettled(sections.map((section) => section.isOffered()));
    if (session !== user) return;
    offered = sections.filter((_, i) => answers[i].value);
    fill(
        navigation,
        offered.map((section) => h("a.nav-link", { href: href([section.name]) }, icon(section.icon), section.label)),
    );
    const account = menu(
        user.login ?? user.name,
        [
            ["Light or dark", switchTheme, "circle-half-stroke"],
            ["What may I do?", showRights, "circle-question"],
            user.hasPassword && ["Change password", askToChangePassword, "lock"],
            ["Revoke share links", askToRevokeLinks, "link-slash"],
            ["Sign out", signOut, "right-from-bracket"],
        ],
        { kind: "quiet", icon: "circle-user", title: user.arn },
    );
    const brand = h(
        "a.brand",
        { href: "#/" },
        h("img", { src: "logo.svg", alt: "", width: 28, height: 28 }),
        "Ambry.S3",
    );
    fill(app, h(".frame", h("header.sidebar", menuButton, brand, navigation, account), main));
    await showPage(true);
}

async function signOut() {
    await call("DELETE", "session");
    history.replaceState(null, "", "#/");
    await start();
}

async function start(message) {
    setSession({ operations: [] });
    visit.abort();
    cancelTasks();
    closeDialogs();
    [main, document.getElementById("notices")].forEach((part) => fill(part));
    try {
        const user = await findSession();
        if (!user) return;
        if (user.token) return await enter(user);
        await refuseSharedOrigin();
        setSession({ ...user, operations: [] });
        fill(app, signInPage(enter, message));
        app.querySelector("input").focus();
    } catch (fault) {
        fill(
            app,
            h(
                "main.sign-in",
                problemPage(fault, () => start()),
            ),
        );
    }
}

addEventListener("hashchange", () => showPage(true));
addEventListener("reload", () => showPage(false));
addEventListener("signed-out", () => session.token && start(session.isShared ? ENDED : UNSHARED));

// A file that misses a drop area would otherwise replace the console.
for (const type of ["dragover", "drop"]) {
    addEventListener(type, (event) => event.dataTransfer.types.includes("Files") && event.preventDefault());
}
start();
