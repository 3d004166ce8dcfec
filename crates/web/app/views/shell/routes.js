// The table of screens, by the first part of the path. `SCREENS` in crates/web/src/site.rs has the same paths.

import { h } from "../../lib/dom.js";
import { loadSheet } from "../../lib/lazy.js";
import { signal } from "../../lib/signal.js";
import { hasOnCall, isAdmin, isGuest } from "../../store/session.js";
import { Conversation } from "../conversation/conversation.js";
import { Missing, Unloaded } from "../ui/missing.js";
/** @import { Component } from "../../lib/dom.js" */
/** @import { Route } from "../../store/router.js" */

/** @typedef {Component<{ route: Route }>} Screen */

/** A screen that is loaded when it is first shown. @param {() => Promise<Screen>} load @returns {Screen} */
function onDemand(load) {
  const loaded = signal(/** @type {Screen | null} */ (null));
  /** @type {Promise<unknown> | undefined} */
  let loading;
  return (props) => {
    loading ??= load().then((screen) => loaded.value = screen, (error) => {
      console.error(error);
      loaded.value = Unloaded;
    });
    return loaded.value ? h(loaded.value, props) : h("div", { class: "pane" });
  };
}

/** For a screen whose style sheets are no part of the first load. @param {string[]} names folders of `views` @param {() => Promise<Screen>} load */
const withSheets = (names, load) =>
  onDemand(async () =>
    (await Promise.all([load(), ...names.map((name) => loadSheet(`views/${name}/${name}.css`))]))[0]
  );

export const SignIn = onDemand(() => import("../account/sign-in.js").then(({ SignIn }) => SignIn));
export const Invitation = onDemand(() => import("../account/invitation.js").then(({ Invitation }) => Invitation));
export const JoinTeam = onDemand(() => import("../account/join.js").then(({ JoinTeam }) => JoinTeam));
export const Unsubscribe = onDemand(() => import("../account/unsubscribe.js").then(({ Unsubscribe }) => Unsubscribe));
export const RingLink = onDemand(() => import("../on-call/ring-link.js").then(({ RingLink }) => RingLink));
export const Consent = withSheets(
  ["assistants"],
  () => import("../assistants/consent.js").then(({ Consent }) => Consent),
);
const Admin = withSheets(["admin"], () => import("../admin/index.js").then(({ Admin }) => Admin));

/** @type {Record<string, Screen>} */
const SCREENS = {
  c: Conversation,
  cluster: withSheets(
    ["cluster", "machines"],
    () => import("../machines/screen.js").then(({ ClusterScreen }) => ClusterScreen),
  ),
  invite: Invitation,
  join: Invitation,
  setup: withSheets(["admin"], () => import("../admin/setup.js").then(({ Setup }) => Setup)),
  admin: Admin,
  users: Admin,
  inbox: withSheets(["inbox"], () => import("../inbox/inbox.js").then(({ Inbox }) => Inbox)),
  threads: withSheets(["inbox"], () => import("../inbox/threads.js").then(({ Threads }) => Threads)),
  unread: withSheets(["inbox"], () => import("../inbox/unread.js").then(({ Unread }) => Unread)),
  later: withSheets(["inbox", "later"], () => import("../later/later.js").then(({ Later }) => Later)),
  alerts: withSheets(["alerts", "on-call"], () => import("../on-call/screen.js").then(({ Alerts }) => Alerts)),
  channels: onDemand(() => import("../channels/browse.js").then(({ Browse }) => Browse)),
  emoji: onDemand(() => import("../../emoji/screen.js").then(({ EmojiScreen }) => EmojiScreen)),
  files: onDemand(() => import("../search/files.js").then(({ FilesScreen }) => FilesScreen)),
  people: onDemand(() => import("../people/directory.js").then(({ Directory }) => Directory)),
  search: onDemand(() => import("../search/search.js").then(({ Search }) => Search)),
  settings: onDemand(() => import("../settings/settings.js").then(({ Settings }) => Settings)),
  stars: onDemand(() => import("../search/stars.js").then(({ Stars }) => Stars)),
};

/** @param {string} name */
const isHiddenScreen = (name) =>
  name === "alerts" ? !hasOnCall() && !isAdmin() : isGuest() && ["channels", "cluster"].includes(name);

/** @param {string} name */
export const screenOf = (name) => (Object.hasOwn(SCREENS, name) && !isHiddenScreen(name) ? SCREENS[name] : Missing);
