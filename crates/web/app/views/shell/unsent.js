// The bar that reports failed messages on every screen. Their conversation may be closed, archived or out of reach.

import { h, memo } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { plural, t } from "../../lib/language.js";
import { failedEntries } from "../../store/outbox.js";
import { spokenText } from "../text/text.js";
import { attempt } from "../ui/toast.js";

const EXCERPT_MAX = 200;

const showAll = () => attempt(import("./unsent-list.js").then(({ openUnsent }) => openUnsent()));

export const UnsentBar = memo(() => {
  const failed = failedEntries();
  if (!failed.length) return null;
  const { text, hasNames } = failed[failed.length - 1];
  const excerpt = text.slice(0, EXCERPT_MAX);
  return h(
    "div",
    { class: "offline unsent", "data-testid": "unsent", role: "alert" },
    icon("warning"),
    h("b", null, plural(failed.length, "{count} message was not sent", "{count} messages were not sent")),
    h("bdi", { class: "grow cut" }, hasNames ? excerpt : spokenText(excerpt)),
    h("button", { type: "button", "aria-haspopup": "dialog", onClick: showAll }, t("Show")),
  );
});
