// Starts the page.

import { registerWorker } from "./install/register.js";
import { h, render } from "./lib/dom.js";
import { startCalls } from "./store/calls.js";
import { route } from "./store/router.js";
import { confirmed, isShared, session, sessionPosition } from "./store/session.js";
import { startStore } from "./store/start.js";
import { App } from "./views/shell/app.js";
import { listenToApps, listenToKeys, listenToLinks } from "./views/shell/input.js";
import { startNotifications } from "./views/shell/notifications.js";
import { keepTheme, keepTitle, showNotices } from "./views/shell/window.js";
import { watchFocus } from "./views/ui/pointer.js";

/** A person's card shows their local time, so the first browser sets the zone. */
function tellTimeZone() {
  if (!isShared() || !sessionPosition() || session.peek()?.time_zone) return;
  import("./views/account/zone.js").then(({ saveBrowserZone }) => saveBrowserZone()).catch(() => {});
}

function start() {
  startStore(import.meta.url.split("/").at(-2) ?? "");
  startCalls();
  render(h(App), document.body);
  keepTitle();
  showNotices();
  listenToLinks();
  listenToApps();
  watchFocus();
  listenToKeys();
  startNotifications();
  registerWorker();
  confirmed.then(tellTimeZone);
}

keepTheme();
// Single sign-on replaces the session. The store would restart the page in the middle of that.
if (route.peek().screen === "sso") {
  import("./views/account/single-sign-on.js").then(({ Callback }) => render(h(Callback), document.body));
} else start();
