// The entries of the main menu, in order. The first is the start page.
import activity from "./activity/section.js";
import backups from "./backups/section.js";
import buckets from "./buckets/section.js";
import health from "./health/section.js";
import imports from "./import/section.js";
import keys from "./keys/section.js";
import masterKeys from "./master-keys/section.js";
import people from "./people/section.js";
import sites from "./sites/section.js";
import targets from "./targets/section.js";

export default [buckets, keys, people, masterKeys, imports, backups, targets, sites, activity, health];
