// The actions on a channel that the page offers to the user. The server has the last word.

import { channel, isDirect, isPrivate } from "../../store/channels.js";
import { isJoined } from "../../store/joined.js";
import { isAdmin, isGuest, isShared, me, session } from "../../store/session.js";

/** @param {string} key */
const isInCharge = (key) => isAdmin() || (!isGuest() && channel(key).created_by === me());

/** The name, topic and description, and archiving. @param {string} key */
export const mayChange = (key) => !isDirect(key) && (session.value?.cluster === "open" || isInCharge(key));

/** @param {string} key */
export const maySetTopic = (key) => mayChange(key) || (mayAddPeople(key) && !channel(key).read_only);

/** @param {string} key */
export const mayAddPeople = (key) =>
  isShared() && !isGuest() && !isDirect(key) && isJoined(key) && !channel(key).archived;

/** @param {string} key */
export const mayRemovePeople = (key) => isPrivate(key) && !isDirect(key) && isInCharge(key);
