// The two offers above the composer: to join a channel, and to add people whom the user has mentioned.

import { channelApi, getOrNull, request, withQuery } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { listed, plural, rich, richPlural, t } from "../../lib/language.js";
import { channel, isPrivate, labelOf } from "../../store/channels.js";
import { onEvent } from "../../store/events.js";
import { isJoined, isJoinedKnown, join } from "../../store/joined.js";
import { nameOf } from "../../store/people.js";
import { me } from "../../store/session.js";
import { skipUnread } from "../../store/inbox.js";
import { addOffers } from "../../store/unreached.js";
import { mentioned } from "../../text/plain.js";
import { mayAddPeople } from "../channels/rights.js";
import { focusComposer } from "../composer/composer.js";
import { attempt, toast } from "../ui/toast.js";
/** @import { Message } from "../../api/types.js" */

/** @typedef {{ channel: string, thread?: string }} Place */

/** @param {{ place: Place }} props */
export function JoinOffer({ place }) {
  const key = place.channel;
  if (!isJoinedKnown.value || isJoined(key) || isPrivate(key) || channel(key).archived) return null;
  const accept = async () => {
    focusComposer(place);
    // The history before the user came is not unread, wherever the list stands.
    if (await attempt(join(key))) skipUnread(key);
  };
  return h(
    "div",
    { class: "offer-bar", "data-testid": "preview" },
    icon("eye"),
    h(
      "p",
      { class: "grow" },
      rich("You are viewing {channel}.", { channel: h("b", null, labelOf(key)) }),
      h("span", { class: "wide-only" }, " ", t("Join to keep it in your sidebar.|channel")),
    ),
    h("button", { type: "button", class: "button s primary", onClick: accept }, t("Join")),
  );
}

/** The mentioned people who have an account and are no members. @param {string} key @param {string} text */
async function findAbsent(key, text) {
  const names = mentioned(text).filter((handle) => handle !== me()).join(",");
  const page = names ? await getOrNull(withQuery("/v1/directory/users", { names, channel: key })) : null;
  return (page?.users ?? []).filter((user) => user.member === false && !user.disabled).map(({ handle }) => handle);
}

/** @param {{ place: Place }} props */
export function AddOffer({ place }) {
  const key = place.channel;
  const [absent, setAbsent] = useState(/** @type {string[]} */ ([]));
  useEffect(() => {
    const covers = (/** @type {Message} */ { user, channel, thread }) =>
      user === me() && channel === key && (thread ?? undefined) === place.thread && mayAddPeople(key);
    addOffers.add(covers);
    const stop = onEvent(async ({ type, message }) => {
      if (type !== "message_posted" || !message || !covers(message)) return;
      const found = await findAbsent(key, message.text);
      if (found.length) setAbsent(found);
    });
    return () => {
      addOffers.delete(covers);
      stop();
    };
  }, [key, place.thread]);
  if (!absent.length) return null;
  const names = listed(absent.slice(0, 5).map(nameOf), absent.length);
  const close = () => {
    setAbsent([]);
    focusComposer(place);
  };
  const add = async () => {
    close();
    const added = Promise.all(absent.map((handle) => request("POST", `${channelApi(key)}/members`, { handle })));
    if (await attempt(added)) {
      toast(
        plural(absent.length, "Added {names} to {channel}", "Added {names} to {channel}", {
          names,
          channel: labelOf(key),
        }),
      );
    }
  };
  const question = richPlural(
    absent.length,
    "{names} is not in this channel. Add them?",
    "{names} are not in this channel. Add them?",
    { names: h("b", null, names) },
  );
  const warning = plural(absent.length, "They will see all earlier messages.", "They will see all earlier messages.");
  return h(
    "div",
    { class: "offer-bar", "data-testid": "absent" },
    icon("people"),
    h(
      "p",
      { class: "grow", role: "alert" },
      question,
      isPrivate(key) && ` ${warning}`,
    ),
    h("button", { type: "button", class: "button s primary", onClick: add }, t("Add")),
    h("button", { type: "button", class: "button s", onClick: close }, t("Not now")),
  );
}
