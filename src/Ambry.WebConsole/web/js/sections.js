// The entries of the main menu, in order. The first is the start page.
import buckets from "./buckets/section.js";

export default [buckets];
