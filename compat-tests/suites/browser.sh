# Uploads from a page on another origin, in headless Chromium: see ../node/browser.mjs. COMPAT_CHROMIUM names the executable.
. "$COMPAT_HERE/lib/check.sh"
need_node
need_chromium
exec node "$COMPAT_HERE/node/browser.mjs"
