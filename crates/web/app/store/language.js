// Keeps the choice of a language the same in this browser and in the account, which pushes and mails follow.

import { request } from "../api/client.js";
import { browserLanguage, language, LANGUAGES, PSEUDO } from "../lib/language.js";
import { read, write } from "./keep.js";
import { session } from "./session.js";

/** `lib/language.js` reads this value, too. */
const CHOICE = "language";
/** Exists while the account lacks this browser's choice. The account's older choice must not replace it. */
const UNSENT = "language-unsent";

/** Null for the browser's language. */
export const keptChoice = () => read(CHOICE, /** @type {string | null} */ (null));

/** @param {string | null} choice */
const changesPage = (choice) => (choice && LANGUAGES.includes(choice) ? choice : browserLanguage) !== language;

/** Whether the storage has taken it. Otherwise a reload would change nothing, and come again. @param {string | null} choice */
function keep(choice) {
  write(CHOICE, choice ?? undefined);
  return keptChoice() === choice;
}

/** After a failure, the next visit tries again. @param {string | null} choice */
const send = (choice) =>
  request("PATCH", "/v1/me/notifications", { language: choice }, { attempts: 1 }).then(
    () => write(UNSENT, undefined),
    () => {},
  );

/** Returns false if the web app cannot change, because the browser keeps nothing. @param {string | null} choice */
export async function chooseLanguage(choice) {
  const isKept = keep(choice);
  if (session.peek()?.account) {
    write(UNSENT, true);
    await send(choice);
  }
  if (!changesPage(choice)) return true;
  if (isKept) location.reload();
  return isKept;
}

/** Call it once, with a session that the server has confirmed. @param {() => boolean} mayReload */
export async function followAccount(mayReload) {
  const { language: choice = null, browser_language } = session.peek() ?? {};
  if (keptChoice() === PSEUDO) return;
  if (read(UNSENT, false)) await send(keptChoice());
  else if (choice !== keptChoice() && keep(choice) && changesPage(choice) && mayReload()) return location.reload();
  if (browserLanguage === (browser_language ?? "en")) return;
  await request("PATCH", "/v1/me/notifications", { browser_language: browserLanguage });
}
