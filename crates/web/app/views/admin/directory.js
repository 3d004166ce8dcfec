// Shows where the team's people and groups come from, and starts a sync with LDAP.

import { call, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { showSince } from "../../lib/time.js";
import { Form, Problem } from "../ui/form.js";
import { counted, More, usePages } from "../ui/pages.js";
import { toast } from "../ui/toast.js";
/** @import { Directory, DirectorySource } from "../../api/types.js" */

/** @type {Record<string, string>} */
const NAMES = { scim: "SCIM", ldap: "LDAP", sso: "Single sign-on" };

/** @param {DirectorySource} source @param {() => void} reload */
function sourceLines({ source, host, people, groups, changed_at, problem }, reload) {
  const managed = [source !== "sso" && counted(people, "person", "people"), counted(groups, "group")].filter(Boolean);
  const facts = h(
    "p",
    { "data-testid": "directory-source", "data-source": source },
    h("b", null, NAMES[source] ?? source),
    `${host ? ` at ${host}` : ""} manages ${managed.join(" and ")}.`,
    changed_at && ` Last change: ${showSince(changed_at)}.`,
  );
  if (source !== "ldap") return facts;
  const send = async () => {
    await call("POST", "/v1/team/directory/sync", undefined, 1).finally(reload);
    toast("The team follows the directory.");
  };
  const failure = problem && h(Problem, null, `The last sync has failed: ${problem}`);
  return h(Form, { testid: "directory-sync", action: "Sync now", quiet: true, send }, facts, failure);
}

export function CompanyDirectory() {
  const list = usePages("", async (_, signal) => ({
    items: /** @type {Directory} */ (await get("/v1/team/directory", { signal })).sources,
  }));
  const commands = [h("code", null, "lockstep set scim"), " or ", h("code", null, "lockstep set ldap")];
  return h(
    "div",
    { class: "fields" },
    list.items.map((source) => sourceLines(source, list.reload)),
    list.isEmpty && h("p", null, "Off. The server's operator sets it up with ", commands, "."),
    h(More, { list }),
  );
}
