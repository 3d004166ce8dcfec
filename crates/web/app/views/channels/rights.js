// The actions on a channel that the web app offers to the user. The server has the last word.

import { t } from "../../lib/language.js";
import { channel, isDirect, isPrivate, partnersOf } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { nameOf, person } from "../../store/people.js";
import { isAdmin, isGuest, isShared, me, session } from "../../store/session.js";

const DIRECT_MEMBERS_MAX = 9;

/** @param {string} key */
const isInCharge = (key) => isAdmin() || (!isGuest() && channel(key).created_by === me());

/** The name, topic and description, and archiving. @param {string} key */
export const mayChange = (key) => !isDirect(key) && (session.value?.cluster === "open" || isInCharge(key));

/** @param {string} key */
export const mayMakePrivate = (key) => isShared() && !isPrivate(key) && isInCharge(key);

/** @param {string} key */
export const mayDelete = (key) => isShared() && !isDirect(key) && isAdmin();

/** @param {string} key */
export const maySetTopic = (key) => mayChange(key) || (mayAddPeople(key) && !channel(key).read_only);

/** @param {string} key */
export const mayAddPeople = (key) =>
  isShared() && !isGuest() && !isDirect(key) && isJoined(key) && !channel(key).archived;

/** Whether a new direct conversation can have the people of this one, and more. @param {string} key */
export const mayWiden = (key) =>
  isDirect(key) && partnersOf(key).length + 1 < DIRECT_MEMBERS_MAX &&
  partnersOf(key).some((handle) => handle !== me() && person(handle).kind !== "bot");

/** @param {string} key */
export const mayRemovePeople = (key) => isShared() && !isDirect(key) && isInCharge(key);

/** Why the user cannot write in a conversation, or nothing. @param {string} key */
export function whyClosed(key) {
  const { archived, read_only } = channel(key);
  if (archived) return t("This channel is archived. Nobody can write here.");
  if (read_only && !isAdmin()) return t("This channel is read-only. Only admins can write here.");

  const [partner, other] = isDirect(key) ? partnersOf(key) : [];
  if (partner && !other && person(partner).disabled) {
    return t("{name} was removed, and reads no new messages.", { name: nameOf(partner) });
  }
}
