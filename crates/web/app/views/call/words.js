// The words and the times that several views of a call share.

import { useEffect, useState } from "../../lib/hooks.js";
import { t } from "../../lib/language.js";
import { isDirect, labelOf } from "../../store/channels.js";
import { nameOf } from "../../store/people.js";

/** @param {string} handle */
export const firstName = (handle) => nameOf(handle).split(/\s/)[0];

/** @param {string} key */
export const callTitle = (key) =>
  isDirect(key) ? t("Call with {names}", { names: labelOf(key) }) : t("Call in {channel}", { channel: labelOf(key) });

/** "18 min", or "1 h 5 min". @param {number} ms */
export function showLength(ms) {
  const all = Math.max(1, Math.round(ms / 60_000));
  const [hours, minutes] = [Math.floor(all / 60), all % 60];
  if (Number.isNaN(all)) return "";
  if (!hours) return t("{minutes} min", { minutes });
  return minutes ? t("{hours} h {minutes} min", { hours, minutes }) : t("{hours} h", { hours });
}

/** The length of a running call. @param {number} since */
export function useLength(since) {
  const [, redraw] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => redraw(Date.now()), 20_000);
    return () => clearInterval(timer);
  }, []);
  return showLength(Date.now() - since);
}
