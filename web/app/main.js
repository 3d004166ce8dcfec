// Starts the page.

import { registerWorker } from "./install/register.js";
import { h, render } from "./lib/dom.js";
import { startStore } from "./store/start.js";
import { App } from "./views/shell/app.js";
import { listenToKeys, listenToLinks } from "./views/shell/input.js";
import { startNotifications } from "./views/shell/notifications.js";
import { keepTheme, keepTitle, showNotices } from "./views/shell/window.js";

keepTheme();
startStore(import.meta.url.split("/").at(-2) ?? "");
render(h(App), document.body);
keepTitle();
showNotices();
listenToLinks();
listenToKeys();
startNotifications();
registerWorker();
