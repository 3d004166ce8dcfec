// Starts the page.

import { registerWorker } from "./install/register.js";
import { h, render } from "./lib/dom.js";
import { route } from "./store/router.js";
import { startStore } from "./store/start.js";
import { App } from "./views/shell/app.js";
import { listenToApps, listenToKeys, listenToLinks } from "./views/shell/input.js";
import { startNotifications } from "./views/shell/notifications.js";
import { keepTheme, keepTitle, showNotices } from "./views/shell/window.js";
import { watchFocus } from "./views/ui/pointer.js";

function start() {
  startStore(import.meta.url.split("/").at(-2) ?? "");
  render(h(App), document.body);
  keepTitle();
  showNotices();
  listenToLinks();
  listenToApps();
  watchFocus();
  listenToKeys();
  startNotifications();
  registerWorker();
}

keepTheme();
// Single sign-on replaces the session. The store would restart the page in the middle of that.
if (route.peek().screen === "sso") {
  import("./views/account/single-sign-on.js").then(({ Callback }) => render(h(Callback), document.body));
} else start();
