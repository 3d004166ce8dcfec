// The pills that lead to unread conversations above and below the visible part of the sidebar.

import { h } from "../../lib/dom.js";
import { useEffect, useState } from "../../lib/hooks.js";
import { icon } from "../../lib/icons.js";
import { t } from "../../lib/language.js";

/** @type {Record<string, { above: string, below: string }>} */
const LABELS = {
  mentions: { above: t("Mentions above"), below: t("Mentions below") },
  unread: { above: t("More unread above"), below: t("More unread below") },
};

/** The nearest row out of sight on one side. A mention goes before other unread messages. @param {Element} list @param {boolean} isBelow */
function hiddenRow(list, isBelow) {
  const { top, bottom } = list.getBoundingClientRect();
  const rows = [...list.querySelectorAll("a[data-unread=true], a:has(.count)")].filter((row) => {
    const box = row.getBoundingClientRect();
    return box.height && (isBelow ? box.top + box.height / 2 > bottom : box.top + box.height / 2 < top);
  });
  if (!isBelow) rows.reverse();
  return rows.find((row) => row.querySelector(".count")) ?? rows[0];
}

/** @param {{ list: { current: HTMLElement | null }, isBelow: boolean }} props */
export function HiddenUnread({ list, isBelow }) {
  const [kind, setKind] = useState("");
  useEffect(() => {
    const element = /** @type {HTMLElement} */ (list.current);
    let frame = 0;
    const measure = () =>
      frame ||= requestAnimationFrame(() => {
        frame = 0;
        const row = hiddenRow(element, isBelow);
        setKind(row ? row.querySelector(".count") ? "mentions" : "unread" : "");
      });
    const sizes = new ResizeObserver(measure);
    const changes = new MutationObserver(measure);
    sizes.observe(element);
    changes.observe(element, { subtree: true, childList: true, attributeFilter: ["data-unread"] });
    element.addEventListener("scroll", measure, { passive: true });
    return () => [sizes, changes].forEach((observer) => observer.disconnect());
  }, []);
  const show = () => {
    const row = /** @type {HTMLElement | undefined} */ (list.current && hiddenRow(list.current, isBelow));
    row?.scrollIntoView({ block: "center" });
    row?.focus();
  };
  const side = isBelow ? "below" : "above";
  return kind &&
    h(
      "button",
      { type: "button", class: `hidden-unread ${side}`, onClick: show },
      icon(isBelow ? "down" : "up", "s"),
      LABELS[kind][side],
    );
}
