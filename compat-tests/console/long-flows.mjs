// The flows that --short leaves out, by file and by the start of their names. Each is slow, opens only pages that
// other flows open too, and prepares nothing for a later flow.
export default {
    activity: ["a user without the right"],
    audit: ["a user with only S3 rights"],
    files: ["Help opens"],
    "first-steps": ["the keyboard alone", "it works behind HAProxy"],
    health: ["the keyboard chooses", "a long job", "a lost connection", "a watcher"],
    import: ["an import with fall-back", "a watcher"],
    "master-keys": ["only an unused key"],
    objects: ["a long folder", "more than a page"],
    oidc: ["an administrator's role", "a person without a role"],
    origins: ["a stored service worker", "without TLS"],
    people: ["a reader of IAM", "a user manages", "an access file"],
    publishing: ["a link lasts"],
    sessions: ["a link is revoked"],
    targets: ["a watcher", "a stream of the feed"],
    undo: ["a folder of 10,000"],
};
