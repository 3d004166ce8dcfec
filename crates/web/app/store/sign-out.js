// Signs the user out. It is no part of the first load. `session.js` follows a sign-out in another tab.

import { askOverHttp, link } from "../api/client.js";
import { t } from "../lib/language.js";
import { forgetAll } from "./keep.js";
import { releasePage } from "./session.js";

/**
 * Signs out, and removes all that the browser holds. It throws if the cluster does not respond.
 * @param {() => unknown} endPushes needs the session. It does not run offline, where alerts must go on ringing.
 */
export async function signOut(endPushes) {
  const failure = new Error(t("You are still signed in, because the server is not responding. Try again."));
  const probe = await askOverHttp("GET", "/v1/session").catch(() => null);
  if (!probe || probe.status >= 500) throw failure;
  await endPushes();

  const { onUnauthorized } = link;
  // The socket may hear of the sign-out before the response comes.
  link.onUnauthorized = () => {};
  const response = await askOverHttp("DELETE", "/v1/session").catch(() => null);
  if (!response || (response.status >= 400 && response.status !== 401)) {
    link.onUnauthorized = onUnauthorized;
    throw failure;
  }
  await forgetAll();
  releasePage();
  // The request of an assistant waits for the next user.
  if (location.pathname.startsWith("/oauth/")) location.reload();
  else location.assign("/");
}
