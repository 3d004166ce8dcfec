// The dialogs that give shifts to other people: a swap, and an override.

import { dayOf } from "../../lib/days.js";
import { h } from "../../lib/dom.js";
import { useState } from "../../lib/hooks.js";
import { rich, t } from "../../lib/language.js";
import { browserZone } from "../../lib/time.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { openDialog } from "../ui/dialog.js";
import { Field, Form } from "../ui/form.js";
import { choiceButton, openSearch, personSearch, personValue } from "./choose.js";
import { selectField, showShift } from "./parts.js";
import { saveOverrides } from "./saving.js";
import { coverOf, swapsFor } from "./shifts.js";
/** @import { OnCallTeam, Shift } from "../../api/types.js" */

/** The shift is the user's own, or the one that they want. @param {OnCallTeam} team @param {Shift} shift */
export function openSwap(team, shift) {
  const others = swapsFor(team.shifts, shift, me(), Date.now());
  if (!others.length) return openOverride(team, shift);

  const describe = (/** @type {Shift} */ one) => `${nameOf(one.user ?? "")} · ${showShift(one)}`;
  return openDialog({ title: t("Swap shifts") }, (close) => {
    const send = (/** @type {Record<string, string>} */ fields) => {
      const other = others[Number(fields.shift)];
      const add = [coverOf(shift, other.user ?? "", Date.now()), coverOf(other, shift.user ?? "", Date.now())];
      return saveOverrides(team, { add }).then(close);
    };
    return h(
      Form,
      { testid: "swap", action: t("Swap shifts"), cancel: close, send },
      h("p", null, describe(shift)),
      selectField(
        { label: t("Swap with"), name: "shift", autofocus: true },
        others.map((one, at) => [String(at), describe(one)]),
      ),
      h("p", { class: "meta" }, t("The swap counts at once, so agree on it first.")),
    );
  });
}

/** @param {string} label @param {string} name @param {string | number} at */
const momentField = (label, name, at) =>
  h(Field, {
    label,
    name,
    type: "datetime-local",
    required: true,
    max: "2999-12-31T23:59",
    value: `${dayOf(at)}T${new Date(at).toTimeString().slice(0, 5)}`,
  });

/** Without a shift, it suggests the next 24 hours. @param {OnCallTeam} team @param {Shift} [shift] */
export function openOverride(team, shift) {
  const now = Date.now();
  const suggested = shift ? coverOf(shift, me(), now) : { from: now, until: now + 86_400_000 };
  return openDialog({ title: t("Add an override"), class: "narrow" }, (close) => {
    const [user, setUser] = useState([me(), ...team.members].find((one) => one !== shift?.user) ?? me());
    const send = async (/** @type {Record<string, string>} */ fields) => {
      const from = new Date(fields.from);
      const until = new Date(fields.until);
      if (until <= from || until.getTime() <= Date.now()) {
        throw new Error(t("The end must be after the start, and in the future."));
      }

      await saveOverrides(team, { add: [{ user, from: from.toISOString(), until: until.toISOString() }] });
      close();
    };
    const name = choiceButton(
      t("Person"),
      personValue(user),
      (anchor) => openSearch(anchor, personSearch(team), setUser),
    );
    return h(
      Form,
      { testid: "override", action: t("Save"), cancel: close, send },
      h("p", { class: "on-call-sentence" }, rich("{name} takes over", { name })),
      momentField(t("Start|of a shift"), "from", suggested.from),
      momentField(t("End|of a shift"), "until", suggested.until),
      h("p", { class: "meta" }, t("Your time zone is {zone}.", { zone: browserZone() })),
    );
  });
}
