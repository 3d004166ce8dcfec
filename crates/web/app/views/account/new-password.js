// Sets a password. This ends the session of the web app's socket, so the web app starts again with the new cookie.

import { ApiError, link } from "../../api/client.js";
import { t } from "../../lib/language.js";
import { read, write } from "../../store/keep.js";
import { restart } from "../../store/session.js";
import { askWithCode } from "./codes.js";

const NOTE = "new-password";
/** The server has the same limit, and also counts the composed form. Its reason is English. */
const CHARS_MIN = 10;

/** For the page after its restart. @typedef {{ isNewcomer?: boolean, trouble?: string }} Note */

/**
 * It throws a refusal. `then` runs with the new cookie, before the restart.
 * @param {{ password: string, old?: string, secret?: string, code?: string, handle?: string, unless_unused?: string, keep_ring_devices?: boolean }} body
 * @param {() => Promise<Note>} [then]
 */
export async function setPassword(body, then) {
  if ([...body.password.normalize("NFC")].length < CHARS_MIN) {
    throw Object.assign(new Error(t("A password has 10 to 200 characters.")), { body: { field: "password" } });
  }
  const { onUnauthorized, user } = link;
  link.onUnauthorized = () => {};
  // A link may belong to another account than this tab.
  if (body.secret) link.user = "";
  const response = await askWithCode("POST", body.code ? "/v1/team/join" : "/v1/password", body).catch(() => null);
  if (response?.status !== 200) {
    Object.assign(link, { onUnauthorized, user });
    throw new ApiError(response);
  }
  write(NOTE, await then?.() ?? {});
  // The secret of the link is used up.
  history.replaceState(history.state, "", location.pathname);
  restart();
  // The form stays busy until the page is gone.
  await new Promise(() => {});
}

/** Gives the note once, if the page has started after a new password. */
export function takeNote() {
  const note = read(NOTE, /** @type {Note | null} */ (null));
  write(NOTE, undefined);
  return note;
}
