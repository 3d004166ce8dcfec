// The cluster's state in a few words, for the foot of the sidebar.

import { h } from "../../lib/dom.js";
import { t } from "../../lib/language.js";
import { signal } from "../../lib/signal.js";
import { cluster, connection, seesHealth } from "../../store/connection.js";
/** @import { health } from "../machines/attention.js" */

const code = signal(/** @type {{ health: typeof health } | null} */ (null));
const loadCode = async () => code.value = await import("../machines/attention.js");

/** Without a connection, the web app cannot know the cluster's state. Null for members. */
export function clusterState() {
  if (!seesHealth()) return null;
  const known = connection.value.isDown ? null : cluster.value;
  // The next state tries again.
  if (known && !code.value) loadCode().catch(() => {});
  const { level, words } = known && code.value ? code.value.health(known) : { level: "off", words: t("Connecting …") };
  return { level, words, dot: h("span", { class: `dot ${level}` }) };
}
