// The service worker: keeps the files of the page, so that it opens without a network.
// It keeps no answer of the API. The store keeps the messages, and clears them at sign-out.

// The gateway fills in these three.
const VERSION = "{version}";
const FILES = "{files}".split(" ");
const SCREENS = "{screens}".split(" ");

const CACHE = `page-${VERSION}`;
const ROOT = `/page/${VERSION}/`;
/** After this time without an answer, the kept page opens. */
const PATIENCE_MS = 2500;

/** @typedef {Event & { waitUntil(work: Promise<unknown>): void }} WorkerEvent */
/** @typedef {WorkerEvent & { request: Request, respondWith(answer: Promise<Response>): void }} RequestEvent */
/** @typedef {{ skipWaiting(): Promise<void>, clients: { claim(): Promise<void> } }} Scope */

const scope = /** @type {Scope} */ (/** @type {unknown} */ (globalThis));

/**
 * During an upgrade, another gateway may answer with another version. It forbids to keep that answer.
 * @param {Response} answer
 */
function isOfThisVersion(answer) {
  return answer.ok && (answer.headers.get("Cache-Control") ?? "").includes("immutable");
}

/** A failure leaves the earlier worker in place, and the browser tries again at the next visit. */
async function install() {
  const cache = await caches.open(CACHE);
  for (const address of FILES.map((name) => ROOT + name)) {
    const answer = await fetch(address);
    if (!isOfThisVersion(answer)) throw new Error(`${address} is not available.`);
    await cache.put(address, answer);
  }
  const page = await fetch("/");
  if (!(await page.clone().text()).includes(ROOT)) throw new Error("The gateway has another version of the page.");
  await cache.put("/", page);
  await scope.skipWaiting();
}

/** The version before this one stays, because an open tab may still load its modules. */
async function activate() {
  const others = (await caches.keys()).filter((name) => name.startsWith("page-") && name !== CACHE);
  await Promise.all(others.slice(0, -1).map((name) => caches.delete(name)));
  await scope.clients.claim();
}

/**
 * The gateway comes first, so that a reload shows a new version. A proxy answers 5xx for a dead gateway.
 * @param {Request} request
 */
async function screen(request) {
  const asked = fetch(request);
  /** @type {Promise<null>} */
  const late = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS, null));
  const answer = await Promise.race([asked.catch(() => null), late]);
  if (answer && answer.status < 500) return answer;
  return await caches.match("/", { cacheName: CACHE, ignoreVary: true }) ?? asked;
}

/** @param {RequestEvent} event */
async function file(event) {
  const kept = await caches.match(event.request, { ignoreVary: true });
  if (kept) return kept;
  const answer = await fetch(event.request);
  if (isOfThisVersion(answer)) {
    const copy = answer.clone();
    event.waitUntil(caches.open(CACHE).then((cache) => cache.put(event.request, copy)));
  }
  return answer;
}

/** @param {string} path */
function isScreen(path) {
  return path === "/" || SCREENS.some((screen) => screen !== "/" && path.startsWith(screen));
}

addEventListener("install", (event) => /** @type {WorkerEvent} */ (event).waitUntil(install()));
addEventListener("activate", (event) => /** @type {WorkerEvent} */ (event).waitUntil(activate()));
addEventListener("fetch", (plain) => {
  const event = /** @type {RequestEvent} */ (plain);
  const { origin, pathname } = new URL(event.request.url);
  if (event.request.method !== "GET" || origin !== location.origin) return;
  if (pathname.startsWith("/page/")) event.respondWith(file(event));
  else if (event.request.mode === "navigate" && isScreen(pathname)) event.respondWith(screen(event.request));
});
