// Light or dark: the system's choice, until the user makes one.
const KEY = "ambry-theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const ofSystem = () => (system.matches ? "dark" : "light");

function apply() {
    document.documentElement.dataset.bsTheme = localStorage.getItem(KEY) ?? ofSystem();
    dispatchEvent(new Event("theme"));
}

export function switchTheme() {
    const next = document.documentElement.dataset.bsTheme === "dark" ? "light" : "dark";
    if (next === ofSystem()) localStorage.removeItem(KEY);
    else localStorage.setItem(KEY, next);
    apply();
}

system.addEventListener("change", apply);
apply();
