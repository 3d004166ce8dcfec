// Subscribes this browser to pushes, and ends that.

import { get, reasonOf, request } from "../api/client.js";
import { pause } from "../api/retry.js";
import { t } from "../lib/language.js";
import { signal } from "../lib/signal.js";
import { kept } from "../store/keep.js";
import { me } from "../store/session.js";
import { registration } from "./register.js";

/** A browser that cannot reach its push service may never answer. */
const TIMEOUT_MS = 20_000;

/** This browser's entry in the user's devices. */
export const device = kept("device", /** @type {{ id: string, user: string, key: string } | null} */ (null));
/** This browser's entry in the devices that alerts ring, and the address at its push service. */
export const ringDevice = kept(
  "ring-device",
  /** @type {{ id: string, device: string, endpoint: string } | null} */ (null),
);
/** Why this browser gets no pushes. */
export const pushError = signal("");

/** @type {[RegExp, string][]} */
const BROWSERS = [[/Edg/, "Edge"], [/OPR/, "Opera"], [/Firefox|FxiOS/, "Firefox"], [/Chrom|CriOS/, "Chrome"], [
  /Safari/,
  "Safari",
]];
const SYSTEMS = /Android|iPhone|iPad|Windows|Mac|CrOS/;

export function deviceName() {
  const agent = navigator.userAgent;
  const browser = BROWSERS.find(([sign]) => sign.test(agent))?.[1];
  const system = agent.match(SYSTEMS)?.[0].replace("CrOS", "ChromeOS") ?? "Linux";
  return browser ? t("{browser} on {system}", { browser, system }) : t("A browser on {system}", { system });
}

/** @template T @param {Promise<T>} work @param {(reason: string) => string} word @returns {Promise<T>} */
const step = (work, word) =>
  Promise.race([work, new Promise((_, fail) => setTimeout(fail, TIMEOUT_MS, t("no answer")))]).catch((error) => {
    throw new Error(word(reasonOf(error)));
  });

async function add() {
  if (!await registration() || !("PushManager" in window)) {
    throw new Error(t("This browser has no push messages here. A private window has none."));
  }
  const { pushManager } = await step(
    navigator.serviceWorker.ready,
    (reason) => t("The browser did not install the app ({reason}).", { reason }),
  );
  const { key } = await get("/v1/push/key");
  // The subscription of another user must not go on under two names.
  const isOwn = device.value?.user === me() && device.value.key === key;
  const isListed = isOwn &&
    (await get("/v1/me/devices")).devices.some((/** @type {any} */ one) => one.id === device.value?.id);
  if (!isListed) await (await pushManager.getSubscription())?.unsubscribe().catch(() => null);
  const asked = pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
  const subscription = await step(
    asked,
    (reason) => t("The browser could not reach its own push service ({reason}).", { reason }),
  );
  const { id } = await request("POST", "/v1/me/devices", { ...subscription.toJSON(), name: deviceName() });
  device.value = { id, user: me(), key };
  return { device: id, endpoint: subscription.endpoint };
}

/** @param {{ device: string, endpoint: string }} subscribed */
async function addRingDevice(subscribed) {
  const old = ringDevice.value?.id;
  const { id } = await request("POST", "/v1/me/ring-devices", {
    kind: "push",
    device: subscribed.device,
    name: deviceName(),
  });
  ringDevice.value = { id, ...subscribed };
  if (old && old !== id) await request("DELETE", `/v1/me/ring-devices/${old}`);
}

/** A new subscription ends the address that alerts ring, so they must follow. A device that was removed stays removed. */
async function renew() {
  const subscribed = await add();
  const rung = ringDevice.value;
  if (!rung || (rung.endpoint === subscribed.endpoint && rung.device === subscribed.device)) return;

  const { devices } = await get("/v1/me/ring-setup");
  if (devices.some((/** @type {{ id: string }} */ { id }) => id === rung.id)) await addRingDevice(subscribed);
  else ringDevice.value = null;
}

/** Two tabs must not replace each other's subscription. @param {() => Promise<void>} work */
const alone = (work) => navigator.locks?.request("push", work) ?? work();

/** Idempotent. Each visit calls it, because a new session or a dropped subscription needs a new entry. */
export const subscribe = () =>
  alone(renew).then(() => pushError.value = "", (error) => pushError.value = reasonOf(error));

/** Lets alerts ring this browser. It needs the permission for notifications. */
export const subscribeToRings = () => alone(async () => addRingDevice(await add()));

/** Also closes the notifications. It gives up soon without a network, because a sign-out waits for it. */
export function unsubscribe() {
  const remove = async () => {
    const worker = await navigator.serviceWorker?.getRegistration();
    const id = device.value?.id;
    const rung = ringDevice.value?.id;
    device.value = null;
    ringDevice.value = null;
    pushError.value = "";
    for (const shown of await worker?.getNotifications?.() ?? []) shown.close();
    const subscription = await worker?.pushManager?.getSubscription();
    await Promise.allSettled([
      id && request("DELETE", `/v1/me/devices/${id}`),
      rung && request("DELETE", `/v1/me/ring-devices/${rung}`),
      subscription?.unsubscribe(),
    ]);
  };
  return Promise.race([alone(remove).catch(() => {}), pause(2_000)]);
}
