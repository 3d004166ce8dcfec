// Names the webhooks and apps that archiving a channel cuts off.

import { channelApi, get } from "../../api/client.js";
import { h } from "../../lib/dom.js";
import { listed, rich, t } from "../../lib/language.js";
import { showDate } from "../../lib/time.js";
import { apps, loadApps } from "../../store/apps.js";
import { searchPeople } from "../../store/people.js";
/** @import { ChannelWebhookList } from "../../api/types.js" */

const NAMED_MAX = 8;
const LOOKUP_NAMES_MAX = 100;

/** @param {string} key */
async function webhooksOf(key) {
  /** @type {ChannelWebhookList} */
  const { webhooks } = await get(`${channelApi(key)}/webhooks`);
  return webhooks.map(({ user: name, created_at }) =>
    t("the webhook “{name}” from {date}", { name, date: showDate(created_at) })
  );
}

/** The apps that are members. @param {string} key */
async function appsOf(key) {
  await loadApps();
  const all = apps.peek() ?? [];
  const members = new Set();
  for (let at = 0; at < all.length; at += LOOKUP_NAMES_MAX) {
    const names = all.slice(at, at + LOOKUP_NAMES_MAX).map(({ name }) => name).join(",");
    const { users } = await searchPeople({ names, channel: key, limit: LOOKUP_NAMES_MAX });
    for (const { handle, member } of users) if (member) members.add(handle);
  }
  return all.filter(({ name }) => members.has(name)).map(({ title }) => t("the app “{name}”", { name: title }));
}

/** A sentence, or nothing if no program posts there. @param {string} key */
export async function whatIsCutOff(key) {
  const found = await Promise.all([webhooksOf(key), appsOf(key)]).catch(() => null);
  if (!found) return t("Webhooks and apps can no longer post here either.");

  const all = found.flat();
  const senders = h("b", null, listed(all.slice(0, NAMED_MAX), all.length));
  return all.length > 0 && rich("This also cuts off {senders}. Their posts will be refused.", { senders });
}
