// The author of a message: picture, name, the badge of an app, and the time.

import { h } from "../../lib/dom.js";
import { icon } from "../../lib/icons.js";
import { lazy } from "../../lib/lazy.js";
import { showClock, showWhole } from "../../lib/time.js";
import { Emoji, isEmoji } from "../../emoji/view.js";
import { t } from "../../lib/language.js";
import { nameOf, person } from "../../store/people.js";
import { hasSenderName } from "../../store/session.js";
import { Avatar, guestMark } from "../ui/avatar.js";
import { showProfile } from "./entrance.js";
/** @import { Alert } from "../../api/types.js" */
/** @import { Child } from "../../lib/dom.js" */

/** @typedef {{ user: string, posted_at: string, extras?: any, via?: string | null, stream?: unknown, alert?: Alert | null }} Authored */

const ALIAS_MAX = 80;
/** The account that webhooks share. Only admins create them, so its name adds nothing. */
export const WEBHOOKS = "webhook";

export const statuses = lazy(() => import("./status.js"));

/** The name under which a program posts, if it differs from its account's. @param {Authored} message @returns {string} */
export function aliasOf({ extras, user, alert }) {
  if (alert?.source) return alert.source;
  const alias = typeof extras?.username === "string" ? extras.username.trim().slice(0, ALIAS_MAX) : "";
  return alias && alias !== user && alias !== nameOf(user) ? alias : "";
}

/** @param {Authored} message */
const isApp = (message) => hasSenderName(message) || person(message.user).kind === "bot";

/** @param {Authored} message */
export const authorOf = (message) => aliasOf(message) || nameOf(message.user);

/** The assistant that has written a message for a person. @param {Pick<Authored, "user" | "via">} message */
export const viaOf = ({ user, via }) => via && person(user).kind !== "bot" ? via : "";

/** @param {Authored} message */
export function viaMark(message) {
  const name = viaOf(message);
  const props = { class: "tag via", title: name, "data-testid": "via" };
  return name && h("span", props, icon("assistant"), t("via Assistant"), h("span", { class: "unseen" }, ` ${name}`));
}

/** @param {{ message: Authored }} props */
export function MessageAvatar({ message }) {
  const name = message.extras?.icons?.emoji;
  const bare = isApp(message) && typeof name === "string" && name.replace(/^:|:$/g, "");
  const emoji = bare && isEmoji(bare) && h("span", { class: "pictured" }, h(Emoji, { name: bare }));
  return h(
    Avatar,
    { handle: message.user, app: isApp(message) },
    emoji || Boolean(message.stream) && icon("assistant") || message.alert?.origin === "heartbeat" && icon("heart"),
  );
}

/** @param {{ at: string, class?: string }} props */
export function Clock({ at, class: classes }) {
  // Few of these tooltips are ever read, and formatting one takes as long as the rest of a header.
  const onPointerEnter = (/** @type {Event} */ { currentTarget }) =>
    /** @type {HTMLElement} */ (currentTarget).title = showWhole(at);
  return h("time", { class: classes, datetime: at, onPointerEnter }, showClock(at));
}

/** A program can choose any name, so its account stands beside it. @param {{ message: Authored, children?: Child }} props */
export function MessageHead({ message, children }) {
  const { user } = message;
  const alias = aliasOf(message);
  const status = !alias && person(user).status && statuses();
  const onClick = (/** @type {any} */ event) => showProfile(event.currentTarget, user);
  const account = h(
    "button",
    { type: "button", class: alias ? "meta cut" : "author cut", title: `@${user}`, "data-testid": "author", onClick },
    h("bdi", null, nameOf(user)),
  );
  return h(
    "header",
    { class: "message-head" },
    alias ? h("bdi", { class: "author cut", "data-testid": "alias" }, alias) : account,
    isApp(message) && h("span", { class: "tag", "data-testid": "bot" }, message.stream ? t("Agent") : t("App")),
    viaMark(message),
    status && h(status.StatusMark, { handle: user }),
    guestMark(user),
    alias && user !== WEBHOOKS && !message.alert && account,
    children ?? h(Clock, { at: message.posted_at }),
  );
}
