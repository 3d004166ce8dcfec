// The service worker: keeps the files of the web app, so that it opens without a network. It also shows pushes.
// A start gets the kept page at once, and the gateway's page is compared with it behind that.
// The worker keeps no response of the API. The store keeps the messages, and clears them at sign-out.
//
// The worker keeps all scripts and style sheets of one version, and the languages in use. If the gateway has another
// version, the web app offers a reload, and the next start waits up to 2.5 s for the gateway. If it sends another
// content security policy, or a proxy sends its own page, the tab reloads as soon as that loses nothing. The worker
// does not redirect uploaded files, because the browser must see their own headers.

// The gateway fills in these three.
const VERSION = "{version}";
const FILES = "{files}".split(" ");
const SCREENS = "{screens}".split(" ");

const CACHE = `page-${VERSION}`;
const ROOT = `/page/${VERSION}/`;
/** This entry of the cache says that the gateway no longer responds with the kept page. */
const OUTDATED = `${ROOT}outdated`;
/** Over HTTP/1.1, a browser has six connections, and the web app needs some. */
const DOWNLOADS_MAX = 4;
/** After this time without a response, even an outdated page opens. */
const TIMEOUT_MS = 2500;
/** A browser lets a worker open a window only for a few seconds after a tap. */
const ACKNOWLEDGE_MS = 4000;
/** The warning that the session ends. A request would prolong the session, which only a person may do. */
const WARNING_TAG = "@session";

/** @typedef {Event & { waitUntil(work: Promise<unknown>): void }} WorkerEvent */
/**
 * @typedef {WorkerEvent & { request: Request, resultingClientId: string, respondWith(response: Promise<Response>): void }}
 *   RequestEvent
 */
/** @typedef {{ id: string, focused: boolean, focus(): Promise<unknown>, postMessage(message: unknown): void }} Tab */
/** @typedef {{ claim(): Promise<void>, matchAll(): Promise<Tab[]>, openWindow(path: string): Promise<unknown> }} Tabs */
/** @typedef {{ skipWaiting(): Promise<void>, clients: Tabs, registration: ServiceWorkerRegistration }} Scope */
/** @typedef {{ arrived?: string, path: string, ring?: { acknowledge: string, label: string }, stopped?: boolean }} Data */
/** @typedef {{ title: string, body: string, tag: string, data: Data }} Shown */

const scope = /** @type {Scope} */ (/** @type {unknown} */ (globalThis));

/** For each tab that got the kept page, until it asks: whether it must reload. @type {Map<string, Promise<boolean>>} */
const checks = new Map();

/**
 * During an upgrade, another gateway may respond with another version. It forbids to keep that response.
 * @param {Response} response
 */
function isOfThisVersion(response) {
  return response.ok && (response.headers.get("Cache-Control") ?? "").includes("immutable");
}

/** @param {string} name of a file of this version */
async function keep(name) {
  const cache = await caches.open(CACHE);
  const address = ROOT + name;
  if (await cache.match(address, { ignoreVary: true })) return;

  const response = await fetch(address);
  if (!isOfThisVersion(response)) throw new Error(`${address} is not available.`);
  await cache.put(address, response);
}

/** The web app also opens without it, in English. @param {string} tag */
const keepLanguage = (tag) => keep(`languages/${tag}.json`).catch(() => {});

/** The languages that earlier versions have kept. No page may be open to name them. */
async function usedLanguages() {
  const kept = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return new Set(kept.flat().flatMap(({ url }) => url.match(/\/languages\/([\w-]+)\.json$/)?.[1] ?? []));
}

/** A failure leaves the earlier worker in place. The next try fetches only the missing files. */
async function install() {
  const waiting = [...FILES];
  const fetchWaiting = async () => {
    for (let name = waiting.pop(); name; name = waiting.pop()) await keep(name);
  };
  await Promise.all(Array.from({ length: DOWNLOADS_MAX }, fetchWaiting));
  for (const tag of await usedLanguages()) await keepLanguage(tag);

  const cache = await caches.open(CACHE);
  const page = await fetch("/");
  if (!(await page.clone().text()).includes(ROOT)) throw new Error("The gateway has another version of the page.");
  await cache.put("/", page);
  await scope.skipWaiting();
}

/** The page must still load if the browser's storage is damaged. @param {RequestInfo} request @param {string} [cacheName] */
const findKept = (request, cacheName) => caches.match(request, { cacheName, ignoreVary: true }).catch(() => undefined);

/** The version before this one stays, because an open tab may still load its modules. A broken installation has no page. */
async function activate() {
  const others = (await caches.keys()).filter((name) => name.startsWith("page-") && name !== CACHE);
  const pages = await Promise.all(others.map((name) => findKept("/", name)));
  const previous = others.findLast((_, at) => pages[at]);

  await Promise.all(others.filter((name) => name !== previous).map((name) => caches.delete(name)));
  await scope.clients.claim();
}

/** The next start then asks the gateway first. The entry ends with this version's cache. */
const markOutdated = async () => (await caches.open(CACHE)).put(OUTDATED, new Response());

/** The page's policy follows the gateway's settings, so a kept page must not grow old. @param {Response} page */
async function keepPage(page) {
  if (!page.ok || !(await page.clone().text()).includes(ROOT)) return markOutdated();

  const cache = await caches.open(CACHE);
  await cache.put("/", page);
  await cache.delete(OUTDATED);
}

/** Null without a response. A proxy responds 5xx for a dead gateway. @param {Promise<Response>} asked */
const ofGateway = (asked) => asked.then((response) => response.status < 500 ? response : null, () => null);

/** @param {Response} page */
const policyOf = (page) => page.headers.get("Content-Security-Policy");

/**
 * Gives whether the tab runs under another policy than the gateway's. That includes a proxy's own page for signing in.
 * Another version needs no reload: the tab offers one.
 * @param {Response} kept @param {Promise<Response | null>} answered
 */
async function check(kept, answered) {
  const response = await answered;
  if (!response) return false;

  await keepPage(response);
  return policyOf(response) !== policyOf(kept);
}

/** @param {RequestEvent} event */
async function screen(event) {
  const asked = fetch(event.request);
  const answered = ofGateway(asked);
  const [kept, isOutdated] = await Promise.all([findKept("/", CACHE), findKept(OUTDATED, CACHE)]);

  if (!kept || isOutdated) {
    /** @type {Promise<null>} */
    const late = new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS, null));
    const response = await Promise.race([answered, late]);
    if (response) event.waitUntil(keepPage(response.clone()));
    if (response || !kept) return response ?? asked;
  }

  const checking = check(kept, answered);
  checks.set(event.resultingClientId, checking);
  event.waitUntil(checking);
  return kept;
}

/** The tab asks, because it would miss a message that comes before its script runs. @param {Tab} tab */
async function reportCheck(tab) {
  const checking = checks.get(tab.id);
  checks.delete(tab.id);
  if (await checking) tab.postMessage({ mustReload: true });
}

/** @param {RequestEvent} event */
async function file(event) {
  const kept = await findKept(event.request);
  if (kept) return kept;
  const response = await fetch(event.request);
  if (isOfThisVersion(response)) {
    const copy = response.clone();
    event.waitUntil(caches.open(CACHE).then((cache) => cache.put(event.request, copy)));
  }
  return response;
}

/** @param {string} path */
function isScreen(path) {
  return path === "/" || SCREENS.some((screen) => screen !== "/" && path.startsWith(screen));
}

/**
 * Closes the notifications of conversations that have nothing new, and sets the number on the icon.
 * @param {string} [kept] the tag that the running push has shown. A browser punishes a push without a notification.
 */
async function tidy(kept) {
  const shown = await scope.registration.getNotifications();
  if (!shown.length && !kept) return;
  const response = await fetch("/v1/inbox/summary", { signal: AbortSignal.timeout(10_000) }).catch(() => null);
  if (!response?.ok) return;
  /** @type {{ items: { channel: string }[], has_more: boolean }} */
  const { items, has_more } = await response.json();
  const isRead = (/** @type {Notification} */ { tag, data }) =>
    tag !== kept && data?.arrived && !has_more && !items.some(({ channel }) => channel === tag);
  shown.filter(isRead).forEach((one) => one.close());
  await navigator.setAppBadge?.(items.length).catch(() => {});
}

/** A ring stays until it is answered. Its end replaces it without a sound. @param {Data} data @param {string} [navigate] */
function ringOptions({ ring, stopped }, navigate) {
  if (stopped) return { silent: true, renotify: false };
  return ring && { requireInteraction: true, actions: [{ action: "acknowledge", title: ring.label, navigate }] };
}

/**
 * A repeat or an older push shows the present notification again, without a sound.
 * iOS ignores `tag`, and would show the new notification beside the old ones. So these are closed first.
 * WebKit demands `navigate` for a declarative push. Elsewhere that option could take the tap away from `openTapped`.
 * @param {Shown} pushed @param {boolean} isDeclarative
 */
async function show(pushed, isDeclarative) {
  const old = (await scope.registration.getNotifications()).filter(({ tag }) => tag === pushed.tag);
  const present = old.find(({ data }) => data?.arrived >= (pushed.data.arrived ?? "~"));
  const { title, body, tag, data } = present ?? pushed;
  const navigate = isDeclarative ? location.origin + data.path : undefined;
  const options = { body, tag, data, navigate, icon: `${ROOT}install/icon-192.png` };
  const sound = present ? { silent: true, renotify: false } : { renotify: true };

  for (const one of old) one.close();
  await scope.registration.showNotification(title, { ...options, ...sound, ...ringOptions(data, navigate) });
}

/** @param {{ notification?: Shown, data: { json(): { notification: Shown } } }} event */
function hearPush({ notification, data }) {
  const pushed = notification ?? data.json().notification;
  return show(pushed, Boolean(notification)).finally(() => pushed.tag !== WARNING_TAG && tidy(pushed.tag));
}

/** @param {Notification} notification */
async function openTapped(notification) {
  const tabs = await scope.clients.matchAll();
  const path = notification.data?.path ?? "/inbox";
  notification.close();
  const tab = tabs.find(({ focused }) => focused) ?? tabs[0];
  tab?.postMessage({ path });
  await (tab ? tab.focus() : scope.clients.openWindow(path));
}

/** If the alert still fires afterwards, the web app opens, so that the user learns of it. @param {Notification} notification */
async function acknowledge(notification) {
  const options = { method: "POST", signal: AbortSignal.timeout(ACKNOWLEDGE_MS) };
  const outcome = await fetch(notification.data.ring.acknowledge, options).then((response) => response.json()).catch(
    () => null,
  );
  if (["acknowledged", "resolved"].includes(outcome?.state)) notification.close();
  else await openTapped(notification);
}

/** The browser has dropped the subscription. Without a new one, pushes would end until the next visit. */
async function subscribeAgain() {
  const { key } = await (await fetch("/v1/push/key")).json();
  const subscription = await scope.registration.pushManager.subscribe({
    userVisibleOnly: true,
    applicationServerKey: key,
  });
  const headers = { "Content-Type": "application/json" };
  await fetch("/v1/me/devices", { method: "POST", headers, body: JSON.stringify(subscription) });
}

/** @param {{ data: { language?: string, hasStarted?: boolean, isOld?: boolean } | null, source: Tab }} event */
function hearTab({ data, source }) {
  if (data?.language) return keepLanguage(data.language);
  if (data?.hasStarted) return reportCheck(source);
  return data?.isOld ? markOutdated() : tidy();
}

/** @param {string} type @param {(event: any) => Promise<unknown>} work */
const on = (type, work) => addEventListener(type, (event) => /** @type {WorkerEvent} */ (event).waitUntil(work(event)));

on("push", hearPush);
on(
  "notificationclick",
  ({ action, notification }) => (action === "acknowledge" ? acknowledge : openTapped)(notification),
);
on("pushsubscriptionchange", subscribeAgain);
on("message", hearTab);
on("install", install);
on("activate", activate);
addEventListener("fetch", (plain) => {
  const event = /** @type {RequestEvent} */ (plain);
  const { origin, pathname } = new URL(event.request.url);
  if (event.request.method !== "GET" || origin !== location.origin) return;
  if (pathname.startsWith("/page/")) event.respondWith(file(event));
  else if (event.request.mode === "navigate" && isScreen(pathname)) event.respondWith(screen(event));
});
