// Starts the web app.

import { keepInstallable } from "./install/app.js";
import { registerWorker } from "./install/register.js";
import { h, render } from "./lib/dom.js";
import { browserLanguage } from "./lib/language.js";
import { onFailedImport } from "./lib/lazy.js";
import { startFetchingAhead } from "./store/ahead.js";
import { startCalls } from "./store/calls.js";
import { read } from "./store/keep.js";
import { notify } from "./store/notice.js";
import { route } from "./store/router.js";
import { confirmed, isShared, me, session, sessionPosition } from "./store/session.js";
import { startStore } from "./store/start.js";
import { App } from "./views/shell/app.js";
import { listenToApps, listenToKeys, listenToLinks } from "./views/shell/input.js";
import { startNotifications } from "./views/shell/notifications.js";
import { watchPointing } from "./views/shell/pointing.js";
import { keepTheme, keepTitle, showNotices } from "./views/shell/window.js";
import { keepFocusOnPage } from "./views/ui/focus.js";
import { guardLists } from "./views/ui/guard.js";
import { watchFocus } from "./views/ui/pointer.js";
import { watchAim } from "./views/ui/steady.js";

/** A person's card shows their local time, so the first browser sets the zone. */
function reportTimeZone() {
  if (!isShared() || !sessionPosition() || session.peek()?.time_zone) return;
  import("./views/account/zone.js").then(({ saveBrowserZone }) => saveBrowserZone()).catch(() => {});
}

/** The account's language may need a reload. After the user has typed, it waits for the next visit. */
async function followLanguage() {
  let hasTyped = false;
  addEventListener("input", () => hasTyped ||= Boolean(me()), true);
  await confirmed;
  const { account, language, browser_language } = session.peek() ?? {};
  const isSettled = !language && !read("language", null) && !read("language-unsent", false) &&
    browserLanguage === (browser_language ?? "en");
  if (!account || !sessionPosition() || isSettled) return;
  await (await import("./store/language.js")).followAccount(() => !hasTyped);
}

/** Takes the place of the frame that the HTML has. @param {import("./lib/dom.js").Component} view */
function show(view) {
  document.getElementById("frame")?.remove();
  render(h(view), document.body);
}

function start() {
  startStore(import.meta.url.split("/").at(-2) ?? "");
  startFetchingAhead();
  startCalls();
  show(App);
  keepTitle();
  showNotices();
  onFailedImport(notify);
  listenToLinks();
  watchPointing();
  listenToApps();
  watchFocus();
  watchAim();
  guardLists();
  keepFocusOnPage();
  listenToKeys();
  startNotifications();
  keepInstallable();
  registerWorker();
  confirmed.then(reportTimeZone);
  followLanguage().catch(() => {});
}

keepTheme();
// Single sign-on replaces the session. The store would restart the page in the middle of that.
if (route.peek().screen === "sso") {
  import("./views/account/single-sign-on.js").then(({ Callback }) => show(Callback));
} else start();
