// Puts messages on the user's lists "Later" and "Done", and takes them off.

import { call } from "../../api/client.js";
import { attempt, toast } from "../ui/toast.js";

/** @param {string[]} ids @param {"saved" | "done"} mark @param {boolean} isOn */
export const setMark = (ids, mark, isOn) =>
  attempt(Promise.all(ids.map((id) => call(isOn ? "PUT" : "DELETE", `/v1/messages/${id}/${mark}`))));

/** @param {string[]} ids */
export async function save(ids) {
  const isSaved = await setMark(ids, "saved", true);
  if (isSaved) toast("Saved. You find it in your inbox, under Later.");
  return isSaved;
}
