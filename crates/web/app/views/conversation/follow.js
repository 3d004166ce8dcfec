// The button that follows and unfollows a thread.

import { getOrNull, request } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";
import { attempt } from "../ui/toast.js";
import { useWatch } from "../ui/watch.js";

/** @param {string} thread */
const pathOf = (thread) => /** @type {const} */ (`/v1/messages/${thread}/follow`);

/** @param {string} thread @param {boolean} isOn */
export const follow = (thread, isOn) => attempt(request(isOn ? "PUT" : "DELETE", pathOf(thread)));

/** @param {{ thread: string }} props */
export function Follow({ thread }) {
  const [isOn, setOn] = useState(/** @type {boolean | undefined} */ (undefined));
  const load = async () => setOn((await getOrNull(pathOf(thread)))?.following);
  useEffect(() => void load(), []);
  useWatch(({ type, message }) => type === "inbox_changed" || message?.thread === thread, load);
  const onClick = async () => await follow(thread, !isOn) && setOn(!isOn);
  const title = isOn ? t("Replies come to your inbox. Click to stop.") : t("Get the replies in your inbox");
  return isOn !== undefined && h(
    "button",
    { type: "button", class: "tool worded", title, onClick, "data-testid": "follow" },
    icon(isOn ? "check" : "bell"),
    isOn ? t("Following|state") : t("Follow"),
  );
}
