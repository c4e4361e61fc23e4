// The programs that flows start beside the store, all on the loopback.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { folderWith } from "./files.mjs";

const text = (program, ...words) => `${execFileSync(program, words)}`.trim();

export const holdPorts = (...words) => text("python3", `${process.env.COMPAT_HERE}/lib/ports.py`, ...words).split(" ");

export const isNginxInstalled = () => !spawnSync("nginx", ["-v"]).error;

/** `http` is the content of that block. Returns the process once it listens. */
export async function startNginx(http) {
    const configuration = `daemon off; master_process off; user ${text("id", "-un")} ${text("id", "-gn")}; pid pid;
        error_log stderr notice; events {}
        http { access_log off; ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((use) => `${use}_temp_path temp;`).join(" ")}
            ${http} }`;
    const proxy = spawn("nginx", ["-p", folderWith({ configuration }), "-e", "stderr", "-c", "configuration"]);
    await new Promise((resolve, reject) =>
        proxy
            .on("error", reject)
            .on("exit", reject)
            .stderr.on("data", (line) => /event method/.test(line) && resolve()),
    );
    return proxy;
}
