// All that the first load needs of calls, as one module.

import { channelApi, request } from "../../api/client.js";
import { isPhone } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { callService, isStageOpen } from "../../store/calls.js";
import { CallCard } from "./card.js";
import { CallDock } from "./dock.js";
import { Rings } from "./ring.js";
import { enter } from "./session.js";
import { CallStage } from "./stage.js";
import { Announcements, CallProblems } from "./problems.js";
/** @import { Entry } from "./session.js" */

export const Card = CallCard;
export const Dock = CallDock;
export const Stage = CallStage;
export const Notices = () =>
  h(
    "aside",
    { class: "call-notices", "aria-label": t("Calls") },
    h(Rings),
    h(CallProblems),
    h(Announcements),
  );

/** @param {string} key */
async function postLink(key) {
  // After the answer, a browser would block the new tab.
  const tab = open("", "_blank");
  try {
    const { message } = await request("POST", `${channelApi(key)}/call/link`);
    if (!tab || !message) return tab?.close();
    tab.opener = null;
    tab.location.href = message.text.slice(message.text.indexOf("https:"));
  } catch (error) {
    tab?.close();
    throw error;
  }
}

/**
 * It throws an error with a sentence for the user.
 * @param {string} key @param {string} [id] the call that is meant @param {Entry} [entry]
 */
export async function join(key, id, entry) {
  if (!id && callService.peek() !== "built_in") return await postLink(key);
  const entering = enter(key, id, entry);
  // A phone shows no sidebar, and so no dock.
  if (isPhone() && !entry?.client) isStageOpen.value = true;
  await entering;
}
