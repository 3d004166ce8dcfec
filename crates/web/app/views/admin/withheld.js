// The people whom SCIM has deactivated and activated again. Only an admin returns their role, password and tokens.

import { get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { listed, plural, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { askAsAdmin } from "../account/password.js";
import { useLoad } from "../ui/loading.js";
import { FactRow } from "../ui/setting.js";
import { isDone, toast } from "../ui/toast.js";
import { userPath } from "./parts.js";
/** @import { WithheldAccess, WithheldList } from "../../api/types.js" */

/** @param {WithheldAccess} access @param {() => void} onChange */
function row({ handle, until, admin, credentials, tokens }, onChange) {
  const name = nameOf(handle);
  const parts = [];
  if (admin) parts.push(t("admin role"));
  if (credentials) parts.push(t("password and passkeys"));
  if (tokens > 0) parts.push(plural(tokens, "{count} token", "{count} tokens"));

  const onClick = async () => {
    const answer = await askAsAdmin("POST", `${userPath(handle)}/bring-back`, {}).catch(() => null);
    if (isDone(answer)) toast(t("{name} has their access back.", { name }));
    onChange();
  };
  const text = t("Kept until {date}: {parts}", { date: showDate(until), parts: listed(parts) });
  const button = { type: "button", class: "button s", "aria-label": t("Bring back the access of {name}", { name }) };
  return h(
    FactRow,
    { key: handle, icon: "key", title: h("bdi", null, name), text, testid: "withheld" },
    h("button", { ...button, onClick }, t("Bring back")),
  );
}

/** @param {{ onChange: () => void }} props */
export function Withheld({ onChange }) {
  const { value, reload } = useLoad("", () => /** @type {Promise<WithheldList>} */ (get("/v1/withheld")));
  const people = value?.people.filter(({ active }) => active) ?? [];
  const reloadAll = () => {
    reload();
    onChange();
  };

  return people.length > 0 && [
    h("div", { class: "row admin-heading" }, h("h2", null, t("Deactivated and activated again"))),
    people.map((access) => row(access, reloadAll)),
  ];
}
