// Shows where the team's people and groups come from, and starts a sync with LDAP.

import { get, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { plural, rich, richPlural, t } from "../../lib/language.js";
import { showSince } from "../../lib/time.js";
import { ErrorNote, Form } from "../ui/form.js";
import { More, usePages } from "../ui/pages.js";
import { FactRow } from "../ui/setting.js";
import { toast } from "../ui/toast.js";
/** @import { Directory, DirectorySource } from "../../api/types.js" */

/** @type {Record<string, string>} */
const NAMES = { scim: "SCIM", ldap: "LDAP", sso: t("Single sign-on") };

/** A text has one plural, so the two amounts are texts of their own. @param {DirectorySource} source */
function managed({ source: kind, host, people: peopleCount, groups: count }) {
  const source = h("b", null, NAMES[kind] ?? kind);
  if (kind === "sso") {
    return host
      ? richPlural(count, "{source} at {host} manages {count} group.", "{source} at {host} manages {count} groups.", {
        source,
        host,
      })
      : richPlural(count, "{source} manages {count} group.", "{source} manages {count} groups.", { source });
  }
  const people = plural(peopleCount, "{count} person", "{count} people|that a directory manages");
  const groups = plural(count, "{count} group", "{count} groups|that a directory manages");
  return host
    ? rich("{source} at {host} manages {people} and {groups}.", { source, host, people, groups })
    : rich("{source} manages {people} and {groups}.", { source, people, groups });
}

/** @param {DirectorySource} entry @param {() => void} reload */
function sourceLines(entry, reload) {
  const { source, changed_at, problem } = entry;
  const facts = h(
    "p",
    { "data-testid": "directory-source", "data-source": source },
    managed(entry),
    changed_at && ` ${t("Last change: {when}.", { when: showSince(changed_at) })}`,
  );
  if (source !== "ldap") return facts;
  const send = async () => {
    await request("POST", "/v1/team/directory/sync", undefined, { attempts: 1 }).finally(reload);
    toast(t("The team follows the directory."));
  };
  const failure = problem && h(ErrorNote, null, t("The last sync has failed: {problem}", { problem }));
  return h(Form, { testid: "directory-sync", action: t("Sync now"), quiet: true, send }, facts, failure);
}

export function CompanyDirectory() {
  const list = usePages("", async (_, signal) => ({
    items: /** @type {Directory} */ (await get("/v1/team/directory", { signal })).sources,
  }));
  // deno-lint-ignore texts/untranslated
  const [scim, ldap] = ["lockstep set scim", "lockstep set ldap"].map((command) => h("code", null, command));
  return h(
    "div",
    { class: "fields" },
    list.items.map((source) => sourceLines(source, list.reload)),
    list.isEmpty && h(FactRow, {
      icon: "company",
      title: t("No directory"),
      text: rich("Off. The server's operator sets it up with {scim} or {ldap}.", { scim, ldap }),
    }),
    h(More, { list }),
  );
}
