// On a phone, the sidebar takes the place of the screen. It is called Home, and is the first step of the history.

import { narrowScreen } from "../../lib/device.js";
import { h } from "../../lib/dom.js";
import { useEffect, useLayoutEffect } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { computed, signal } from "../../lib/signal.js";
import { additions } from "../../store/additions.js";
import { goBack } from "../../store/history.js";
import { countIn, inboxItems, levelOf, summary } from "../../store/inbox.js";
import { joined } from "../../store/joined.js";
import { beginAtHome, goHome, openChannel, route, stepsToHome } from "../../store/router.js";
import { hasUnread } from "../../store/unread.js";

const isNarrow = signal(false);
export const isSidebarOpen = computed(() => isNarrow.value && stepsToHome.value === 0);

/** The number in the inbox, the tab's title and the icon's badge. */
export const allNew = computed(() =>
  summary.value
    ? inboxItems.value.length + additions.value.length
    : [...joined.value].reduce((sum, key) => sum + countIn(key), 0)
);

/** @param {number} count */
export const newText = (count) => plural(count, "{count} new for you", "{count} new for you", { count });

/** A muted conversation does not show that it has unread messages. @param {string} key */
export const isBold = (key) => hasUnread(key) && levelOf(key) !== "mute";

function followWidth() {
  const narrow = narrowScreen();
  const update = () => isNarrow.value = narrow.matches;
  narrow.addEventListener("change", update);
  update();
  return () => narrow.removeEventListener("change", update);
}

/** @param {string} selector */
const focus = (selector) => /** @type {HTMLElement | null} */ (document.querySelector(selector))?.focus();

/** For the frame. Gives whether Home is open. The focus follows, because a hidden element cannot keep it. */
export function useHome() {
  const isOpen = isSidebarOpen.value;
  useLayoutEffect(followWidth, []);
  useLayoutEffect(beginAtHome, []);
  useEffect(() => {
    if (!isOpen) return;
    focus(".sidebar");
    return () => focus(".bar .back");
  }, [isOpen]);
  return isOpen;
}

/** The first child of a bar. It does the same as Back, and tells what waits elsewhere. The screens of the tabs need none. */
export function BackButton() {
  if (summary.value && ["inbox", "threads", "later"].includes(route.value.screen)) return null;
  const others = [...joined.value].filter((key) => key !== openChannel());
  const count = summary.value
    ? inboxItems.value.filter(({ channel }) => channel !== openChannel()).length
    : others.reduce((sum, key) => sum + countIn(key), 0);
  const isUnread = others.some(isBold);
  const label = count
    ? plural(count, "Conversations, {count} new for you", "Conversations, {count} new for you", { count })
    : isUnread
    ? t("Conversations, unread messages")
    : t("Conversations");
  const way = (stepsToHome.value ?? 0) > 1
    ? { "aria-label": t("Back"), onClick: goBack }
    : { "aria-label": label, onClick: goHome };
  return h(
    "button",
    { type: "button", class: "tool back phone-only", ...way },
    icon("back"),
    count ? h("span", { class: "count" }, count) : isUnread && h("span", { class: "dot" }),
  );
}
